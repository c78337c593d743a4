using SelfJudge.Abstractions;
using SelfJudge.Modeling.Files;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Recipes;

namespace SelfJudge.Runs.Folders;

/// <summary>The paths in a run's folder.</summary>
public sealed record RunFolder(string Path)
{
    /// <summary>The run's name for users.</summary>
    public string Name => RunId.NameOf(Path);

    /// <summary>The run's id in a cluster.</summary>
    public string Id => RunId.Of(Path);

    public string Marker => In("run.json");
    public string Recipe => In("recipe.yaml");
    /// <summary>Where it began, so that it finds what has moved with it.</summary>
    internal string Origin => In("origin.json");

    /// <summary>The hashes of the files that the run learns from.</summary>
    public string Data => In("data-hashes.json");

    /// <summary>Says by which rules the run reads its data files. Runs of version 0.3.0 and earlier lack it.</summary>
    internal string DataReader => In("data-reader.json");
    public string Metrics => In("metrics.jsonl");
    public string Checkpoints => In("checkpoints");
    /// <summary>The interruptions after which the run continued by itself.</summary>
    public string Interruptions => In("interruptions.jsonl");
    /// <summary>Which model hosts did what.</summary>
    public string Hosts => In("hosts.jsonl");
    public string TensorBoard => In("tensorboard");
    public string TripletJournal => In("triplets.jsonl");
    public string Triplets => In("triplets.parquet");
    /// <summary>Every response that was rewarded individually, with its reward.</summary>
    public string Samples => In("samples.jsonl");
    /// <summary>Some prompts of each stage with all their samples and their bracket.</summary>
    public string Brackets => In("brackets.jsonl");
    /// <summary>The scores that the run's graders gave.</summary>
    internal string Grades => In("grades.jsonl");
    /// <summary>What its teachers were asked, and what they answered.</summary>
    internal string Questions => In("questions.jsonl");
    internal string Labels => In("labels.jsonl");

    /// <summary>How many labels a person has decided to give, if that is not the recipe's number.</summary>
    internal string LabelGoals => In("label-goals.jsonl");

    /// <summary>How well the probe agreed with a person after each pick.</summary>
    internal string LabelFits => In("label-fits.jsonl");
    /// <summary>The examples of its task, with those of earlier runs.</summary>
    internal string Examples => In("examples.jsonl");

    /// <summary>The rows of its sheet, once it has begun to fill them. Runs of version 0.5.0 lack it.</summary>
    internal string Sheet => In("sheet.jsonl");

    /// <summary>Those rows that are done, with the final model's answers to the blank ones.</summary>
    internal string Filled => In("filled.jsonl");

    /// <summary>Has a copy of the corrected results that were submitted to it.</summary>
    internal string Submitted => In("submitted");

    /// <summary>Has its answers in the order of their doubt, and what reviewers have made of them.</summary>
    internal string Reviews => In("reviews");

    /// <summary>A learning batch's prompts.</summary>
    internal string BatchPrompts => In("batch-prompts.jsonl");

    /// <summary>Prompts with their samples, brackets and timelines. A learning batch has its answers here.</summary>
    internal string Tournaments => In("tournaments.jsonl");

    /// <summary>The earlier runs that it continues.</summary>
    internal string Lineage => In("lineage.json");

    /// <summary>What it has inherited from those runs.</summary>
    internal string History => In("history.json");

    /// <summary>The held-out prompts of its line, with the answers before and after it.</summary>
    internal string Yardstick => In("yardstick.json");

    /// <summary>What it has done with its own prompts, so that a later run need not read its data.</summary>
    internal string UsedPrompts => In("used-prompts.json");

    /// <summary>The pairs that its probe has learned, apart from its own teacher's labels.</summary>
    internal string ProbePairs => In("probe-pairs.jsonl");

    public string Stages => In("stages");
    public string StageResults => In("stages.json");
    /// <summary>Every answer of the evaluation.</summary>
    public string Answers => In("answers.jsonl");
    public string Result => In("result.json");
    public string Report => In("report.html");

    /// <summary>Says how to reach the process that executes the run.</summary>
    public string Address => In("silo.json");

    /// <summary>Held by the process that executes the run.</summary>
    public string Lock => In("run.lock");

    /// <summary>Grain storage of an embedded silo.</summary>
    public string Storage => In("grains.db");

    /// <summary>
    /// The model that a stage leaves. The last one's is the run's result, in <c>final/</c> or <c>adapter/</c>, unless the run has a control
    /// and chooses its result (<see cref="HandedOverModel"/>).
    /// </summary>
    public string OutputOf(Recipe recipe, StageRecipe stage) =>
        !IsResult(recipe, stage) || recipe.CanBeRejected && Directory.Exists(InStages(stage)) ? InStages(stage)
        : In(recipe.AdapterOf(stage) is null || HasAdapterAsFinal ? "final" : "adapter");

    /// <summary>Where a model lies that is not the run's result, such as a rejected one.</summary>
    internal string InStages(StageRecipe stage) => Within(Stages, stage.Name);

    // Runs of format 0 wrote an adapter that their last stage trained further into final/.
    private bool HasAdapterAsFinal => File.Exists(System.IO.Path.Combine(In("final"), "adapter_config.json"));

    /// <summary>
    /// The pairs that a preference stage trained on last, with their likelihood under its final policy and its reference. The file lies
    /// beside the stage's model.
    /// </summary>
    public string LastStepOf(Recipe recipe, StageRecipe stage) => BesideModel(recipe, stage, "last-step.jsonl");

    /// <summary>How a stage's model judged every held-out pair. The file lies beside the stage's model.</summary>
    public string JudgedPairsOf(Recipe recipe, StageRecipe stage) => BesideModel(recipe, stage, "judged-pairs.jsonl");

    private string BesideModel(Recipe recipe, StageRecipe stage, string name) =>
        IsResult(recipe, stage) ? In(name) : Within(Stages, $"{stage.Name}.{name}");

    private static bool IsResult(Recipe recipe, StageRecipe stage) => recipe.Control is null && stage == recipe.Stages[^1];

    /// <summary>Its recipe, with the paths as they are now.</summary>
    /// <exception cref="RecipeException">The file is wrong.</exception>
    internal Recipe LoadRecipe() => RecipeFile.LoadOfRun(Recipe, path => RunOrigin.Locate(this, path));

    /// <summary>TensorBoard's series of a stage.</summary>
    public string SeriesOf(string stage) => Within(TensorBoard, stage);

    /// <summary>The name of an entry that an execution made in the folder; null if the folder was at most prepared for one.</summary>
    public string? FindRemnant() => !Directory.Exists(Path) ? null
        : Directory.EnumerateFileSystemEntries(Path).Select(e => System.IO.Path.GetFileName(e)).Order(StringComparer.Ordinal)
            .FirstOrDefault(e => !AtomicFolder.IsTemporary(e) && !IsUsersLog(e)
                && !e.StartsWith(System.IO.Path.GetFileName(Storage), StringComparison.Ordinal)
                && new[] { Marker, Lock, Address, Origin }.All(f => System.IO.Path.GetFileName(f) != e));

    /// <summary>Whether a file is one that a shell or a scheduler sends a command's output to. A run never writes one.</summary>
    internal static bool IsUsersLog(string path) => System.IO.Path.GetExtension(path) is ".log" or ".out" or ".err"
        || System.IO.Path.GetFileName(path) is "log" or "log.txt" or "out.txt" or "output.txt" or "stdout.txt" or "stderr.txt";

    // Checks the name again, so that writing and deleting never leave the folder.
    private static string Within(string folder, string name) =>
        name is "" or "." or ".." || name.AsSpan().IndexOfAny(System.IO.Path.GetInvalidFileNameChars()) >= 0
            || name.Contains('\\', StringComparison.Ordinal)
        ? throw new ArgumentException($"'{name}' cannot be the name of a file or folder")
        : System.IO.Path.Combine(folder, name);

    private string In(string name) => System.IO.Path.Combine(Path, name);
}
