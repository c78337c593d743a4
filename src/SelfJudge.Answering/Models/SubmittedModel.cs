using System.IO.Hashing;
using System.Text;
using System.Text.Json.Serialization;
using SelfJudge.Abstractions;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Modeling.Tokenizers;
using SelfJudge.Preferences.Data.Tasks;
using SelfJudge.Preferences.Faithfulness;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Probes;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Settings;
using SelfJudge.Preferences.Tasks;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Graders;
using SelfJudge.Runs.Logs;
using SelfJudge.World;

namespace SelfJudge.Answering.Models;

/// <summary>A model that prompts are submitted to: what a host must load, in order, and how to talk to it. The last one loaded is the
/// model.</summary>
internal sealed record SubmittedModel(string Name, IReadOnlyList<ModelReference> Chain, IReadOnlyList<string> JudgeTemplates,
    SamplingOptions Sampling)
{
    /// <summary>What a run's evaluation has likelihood count in tournaments.</summary>
    public MatchPrior Prior { get; init; } = new();

    /// <summary>What the last stage of a run started from, as <see cref="Chain"/> has the model; empty for what is no run.</summary>
    public IReadOnlyList<ModelReference> Reference { get; init; } = [];

    /// <summary>The built-in world whose words are all that it knows; null for a model that is no world's.</summary>
    public BuiltInWorld? FindWorld() => Chain.FirstOrDefault(c => c.BaseId is null)?.Folder is { } folder
        ? WorldTokenizer.WorldOf(ModelFolder.ReadTokenizer(folder)) : null;

    /// <summary>Graders that choose among its samples, as a judge's name; null if it judges itself.</summary>
    public string? Graders { get; init; }

    /// <summary>What those graders are, so that a file is not continued with others of the same names.</summary>
    public string GradersText { get; init; } = "";

    /// <summary>The penalties that its replies get unless others are asked for; null if none.</summary>
    public ReplySteering? Steering { get; init; }

    /// <summary>The factor of its adapter when it answers. As a judge, it stays as it was trained.</summary>
    public double Strength { get; init; } = 1;

    /// <summary>The id of the model that answers.</summary>
    public string Id => Strength == 0 ? BaseId : Chain[Strength == 1 ? ^1 : ^2].Id;

    /// <summary>The texts before which the answers of a batch end.</summary>
    public IReadOnlyList<string> Stop { get; init; } = [];

    /// <summary>The probe that judges in the place of its templates; null if there is none.</summary>
    [JsonConverter(typeof(ProbeJson))]
    public Probe? Probe { get; init; }

    /// <summary>The job that it has learned from examples; null if there is none.</summary>
    public TaskCard? Card { get; init; }

    /// <summary>The doubt from which a batch's row gets a tournament; null if every row does.</summary>
    public int? TournamentDoubt { get; init; }

    /// <summary>Whether a record for which its run has a person's text gets that text.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Recalls { get; init; }

    /// <summary>The system message of all its examples, if it has no task that would add it.</summary>
    [JsonIgnore]
    public string? TaughtSystem { get; init; }

    /// <summary>Whether its task's judge gives way to templates that its user has asked for.</summary>
    public bool PrefersTemplates { get; init; }

    /// <summary>Its task, by the rules of the run that taught it.</summary>
    public TaskRecipe? Taught() => Card is null ? null
        : Chain[0].Revision is { } revision ? Card.Task.Under(new(revision))
        // A card names no revision, but earlier ones had no exact records.
        : Card.Task.Under(new(Revisions.Latest)) with { RefreshesResults = Card.Task.ExactRecords };

    /// <summary>What judges on top of it; null if graders or its templates do.</summary>
    public IJudgeWeights? Weights() =>
        (IJudgeWeights?)Probe ?? (Graders is null && !PrefersTemplates ? Card?.Judge : null);

    /// <summary>The probe's reader, if that is not the model itself without its adapter.</summary>
    public ModelReference? Reader { get; init; }

    public string JudgeId => Graders ?? (Probe is null ? Chain[^1].Id : Reader?.Id ?? BaseId);

    /// <summary>What its probe is, so that a file is not continued with another; empty without one.</summary>
    public string ProbeText() => Probe?.ToJson() + (Reader is null ? "" : InJob(Reader))
        + (Weights() is FaithfulnessScore ? JudgeForm.Faithfulness.Name() : "");

    /// <summary>Whether it continues a file that knows its weights only by the earlier fingerprint.</summary>
    [JsonIgnore]
    public bool HasEarlierJob { get; init; }

    /// <summary>How a job's hash names one of its parts.</summary>
    public string InJob(ModelReference part) => ModelIds.InJob(part.Id, HasEarlierJob);

    /// <summary>Graders alone, which can only judge.</summary>
    public static SubmittedModel Of(IReadOnlyList<GraderRecipe> graders) => new SubmittedModel("", [], [], new()).GradedBy(graders);

    /// <summary>The model with graders in place of its own judgment, if there are any.</summary>
    public SubmittedModel GradedBy(IReadOnlyList<GraderRecipe> graders) => graders.Count == 0 ? this : this with
    {
        Probe = null,
        Reader = null,
        Graders = GraderSum.Of(graders).Judge.Name,
        GradersText = RecipeFile.RenderValue(graders.Select(grader => grader with { Directory = null, Requests = null }).ToList())
            + (string.Concat(graders.Select(GraderSources.TextOf)) is [_, ..] code
                ? $"{XxHash64.HashToUInt64(Encoding.UTF8.GetBytes(code))}" : ""),
    };

    /// <summary>The model as it answers if nobody names a number of samples: its judge decides what is tried.</summary>
    /// <param name="recalls">False asks it even where a person has written the answer.</param>
    public SubmittedModel ByDoubt(bool recalls = true) => Card is null ? this : this with
    {
        TournamentDoubt = Weights() is FaithfulnessScore { ChecksFacts: true } ? Card.TournamentDoubt : null,
        Recalls = recalls && Graders is null && Strength == 1
            && FindRun()?.LoadRecipe().Rules.KeepsPeoplesTexts == true,
    };

    /// <summary>The run in whose folder it lies; null for an export or a copy.</summary>
    public RunFolder? FindRun() => Chain[^1].Folder is { } folder ? DialogueTemplates.RunOf(folder) : null;

    /// <summary>They are in its run's folder and not in its own, so that no export has them.</summary>
    public PeoplesTexts Recalled() =>
        Recalls && FindRun() is { } run ? new(TaskLogs.ReadExamples(run)) : PeoplesTexts.None;

    /// <summary>Whether it writes a faulty answer again, sentence by sentence.</summary>
    public bool Rewrites() => TournamentDoubt is not null && Weights() is FaithfulnessScore { Rewrites: true };

    /// <summary>The model without its adapter; itself where it has none.</summary>
    public string BaseId => Chain[^1].BaseId ?? Chain[^1].Id;

    public bool HasAdapter() => Chain is [.., { BaseId: not null }];

    /// <summary>The model with its adapter made weaker or stronger; null leaves it as it is.</summary>
    /// <exception cref="UserError">It has no adapter, or the strength is out of range.</exception>
    public SubmittedModel AtStrength(double? strength)
    {
        if (strength is not { } factor)
            return this;
        var model = this with { Strength = AdapterStrength.Checked(factor, HasAdapter(), Name) };
        // The scaled copy is loaded before the trained adapter, which stays last and goes on judging.
        var scaled = Chain[^1] with { Id = Chain[^1].Id + model.StrengthText(), Strength = factor };
        return factor is 0 or 1 ? model : model with { Chain = [.. Chain.SkipLast(1), scaled, Chain[^1]] };
    }

    /// <summary>What follows its name, and keeps a file from being continued at another strength.</summary>
    public string StrengthText() => AdapterStrength.Suffix(Strength);

    /// <summary>Looks whether the model's template takes dialogues, before any work: <see cref="PromptEncoder.CheckRoles"/>.</summary>
    /// <exception cref="InvalidDataException">It refuses one.</exception>
    public void CheckRoles(IEnumerable<IReadOnlyList<Turn>> dialogues) => Encoder()?.CheckRoles(dialogues);

    /// <summary>The model with all its positions, where its run kept sequences shorter for training.</summary>
    public SubmittedModel Uncut()
    {
        return this with { Chain = Whole(Chain), Reference = Whole(Reference) };

        // Under other ids: a host may have the shortened one loaded.
        static IReadOnlyList<ModelReference> Whole(IReadOnlyList<ModelReference> chain) => chain.All(m => m.MaxLength is null) ? chain
            : [.. chain.Select(m => m with { Id = $"{m.Id}+", BaseId = m.BaseId is null ? null : $"{m.BaseId}+", MaxLength = null })];
    }

    /// <summary>The model with its thinking switched on or off; null leaves it as it is.</summary>
    /// <exception cref="InvalidDataException">It is to think, and its template knows no thoughts.</exception>
    public SubmittedModel Thinking(bool? thinks)
    {
        if (thinks is null)
            return this;
        var model = this with { Chain = Switched(Chain), Reference = Switched(Reference) };
        _ = model.Encoder();
        return model;

        // Under other ids: a host may have it loaded the other way.
        IReadOnlyList<ModelReference> Switched(IReadOnlyList<ModelReference> chain) =>
            [.. chain.Select(m => m with { Id = Named(m.Id), BaseId = m.BaseId is null ? null : Named(m.BaseId), Thinking = thinks })];

        string Named(string id) => $"{id}/thinking={thinks}";
    }

    /// <summary>Encodes dialogues as its host does; null for random weights, which are in no folder.</summary>
    public PromptEncoder? Encoder(DateTimeOffset now = default) => Chain[0].Folder is not { } folder ? null
        : ModelFolder.ReadEncoder(folder, Chain[^1].DialogueTemplate, Chain[^1].MaxLength, now).With(Chain[0].Thinking, Chain[0].Revision);

    /// <summary>The places of the prompts that are too long, and lose their beginning.</summary>
    public IReadOnlyList<int> CutPrompts(IEnumerable<IReadOnlyList<Turn>> prompts, int newTokens) =>
        Encoder() is { } encoder ? [.. prompts.Index().Where(p => encoder.IsCut(p.Item, newTokens)).Select(p => p.Index)] : [];
}
