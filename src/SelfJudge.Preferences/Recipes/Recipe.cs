using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Settings;
using SelfJudge.Preferences.Tasks;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Preferences.Recipes;

/// <summary>A whole run: the data, the model it starts from, the stages it goes through, how it is measured. Every key of a recipe file is
/// a property here, in snake_case.</summary>
public sealed record Recipe
{
    private const double UsualKl = 5;

    [Setting("The run's name in tables, in reports and in its default folder.")]
    public string Name { get; init; } = "run";

    [Setting("The seed of all randomness in the run.")]
    public ulong Seed { get; init; } = 1;

    [Setting("The version of the training rules (docs/reference/revisions.md). "
        + "A stored run without this key has revision 1 and keeps it.",
        AtLeast = Revisions.First, AtMost = Revisions.Latest)]
    public int Revision { get; init; } = Revisions.Second;

    [Setting("Group a step's requests in a fixed way, so that a run on a CPU repeats bit for bit.")]
    public bool Deterministic { get; init; } = true;

    [Setting("Where prompts and preference pairs come from.")]
    public DataRecipe Data { get; init; } = new();

    [Setting("The job that the run learns from examples. 'align' writes this key.")]
    public TaskRecipe? Task { get; init; }

    [Setting("The model that the first stages start from.")]
    public ModelRecipe Model { get; init; } = new();

    [Setting("The run that this one continues. 'align --model RUN' and 'submit --learn' write this key.")]
    public ContinuationRecipe? Continues { get; init; }

    [Setting("The prompts of a learning batch, in place of data. 'submit --learn' writes this key.")]
    public BatchRecipe? Batch { get; init; }

    [Setting("How pairs are judged.")]
    public JudgeRecipe Judge { get; init; } = new();

    [Setting("How completions are drawn.")]
    public SamplingOptions Sampling { get; init; } = new();

    [Setting("The most tokens of an answer by the finished model. The default is sampling.max_new_tokens.",
        AtLeast = 1, AtMost = 1_048_576)]
    public int? AnswerTokens { get; init; }

    [Setting("How the prompts of a step are spread over the model hosts of a cluster.")]
    public RolloutRecipe Rollout { get; init; } = new();

    [Setting("The stages of training, in their order.")]
    public IReadOnlyList<StageRecipe> Stages { get; init; } = [];

    [Setting("The comparison of models at the end of the run. Without this key, only runs on files of pairs are evaluated.")]
    public EvaluationRecipe? Evaluation { get; init; }

    [Setting("The stage that the last stage has to beat. The run hands over this stage's model instead of the last one if the last "
        + "stage's judge fails its check, an alarm fires, or the evaluation finds the last model worse. It is also the default baseline.")]
    public string? Control { get; init; }

    [Setting("The name under which the run's cluster serves its model when it ends, unless the run is rejected.")]
    public string? ServeAs { get; init; }

    [Setting("How many checkpoints to keep. The minimum leaves a fallback for a damaged one.", AtLeast = 2,
        AtMost = 1_000_000)]
    public int KeepCheckpoints { get; init; } = 2;

    [Setting("Also write a checkpoint when this many minutes have passed since the last one; 0 turns this "
        + "off.", AtLeast = 0, AtMost = 1_000_000)]
    public double CheckpointMinutes { get; init; } = 5;

    internal RevisionRules Rules => new(Revision);

    /// <summary>The stages of earlier runs that it has taken over, and then its own.</summary>
    internal IEnumerable<StageRecipe> AllStages =>
        Continues is null ? Stages : Continues.Stages.Select(stage => stage.ToStage()).Concat(Stages);

    /// <summary>How the finished model's answers are drawn.</summary>
    internal SamplingOptions Answering =>
        UsualSampling with { MaxNewTokens = AnswerTokens ?? Sampling.MaxNewTokens };

    /// <summary>The sampling without the changes that a batch has made for itself.</summary>
    internal SamplingOptions UsualSampling => Continues?.Sampling ?? Sampling;

    /// <summary>Whether the run hands on the model that it began with if it has done harm.</summary>
    internal bool CanBeRejected => Continues is not null && Rules.RejectsHarmfulRuns;

    /// <summary>Whether its final model answers the open rows of its data.</summary>
    internal bool FillsSheet =>
        Batch is null && Task is { } own && (own.Fill is not null || Continues is not null && Rules.KeepsPeoplesTexts);

    internal StageRecipe StageNamed(string name) => AllStages.First(stage => stage.Name == name);

    /// <summary>The number of prompts in a step, counted from 1. A batch's last step may be short.</summary>
    internal int PromptsAt(StageRecipe stage, int step) =>
        Batch is null ? stage.Prompts : Math.Min(stage.Prompts, Batch.Prompts - (step - 1) * stage.Prompts);

    /// <summary>The stages whose models it takes to load the named ones: themselves, and an adapter's base.</summary>
    internal List<string> WithBases(params IEnumerable<string?> stages) => [.. stages.OfType<string>()
        .Where(name => name != EvaluationRecipe.Start).Select(StageNamed)
        .SelectMany(stage => new[] { stage.Name, AdapterOf(stage) is null ? null : BaseOf(stage) })
        .OfType<string>().Distinct()];

    /// <summary>
    /// The recipe with derived defaults filled in. A run on files of pairs that has no evaluation gets one for every evaluated stage. An
    /// omitted baseline is the control, else the stage SFT, or the starting model for a run on files without that stage. Built-in judge
    /// templates take the form that <c>judge.form</c> names.
    /// </summary>
    public Recipe Completed()
    {
        var isOnFiles = Data.WorldPairs == 0;
        var isCompared = isOnFiles && Data.HasPairs && Task is null && Stages.Any(s => s.IsEvaluated);
        var evaluation = Evaluation ?? (isCompared ? new EvaluationRecipe() : null);
        var usual = isOnFiles && Stages.All(s => s.Name != EvaluationRecipe.Sft) ? EvaluationRecipe.Start : EvaluationRecipe.Sft;
        return this with
        {
            Evaluation = evaluation is { Baseline: null } ? evaluation with { Baseline = Control ?? usual } : evaluation,
            Judge = Judge with { Templates = Judge.InForm(Judge.Templates) },
            Stages = [.. Stages.Select(s => s.JudgeTemplates is { } own ? s with { JudgeTemplates = Judge.InForm(own) } : s)],
        };
    }

    internal bool LeavesFactsUnchecked => Task?.Answers == AnswerKind.Text && !ChecksFaithfulness;

    internal Recipe WithEach(Func<StageRecipe, StageRecipe> change) =>
        this with { Stages = [.. Stages.Select(change)] };

    /// <summary>The form in which a stage learns to judge, or asks its judge.</summary>
    /// <exception cref="ArgumentException">The file of its template cannot be read.</exception>
    public JudgeForm FormOf(StageRecipe stage) => JudgeTemplate.ByName(TemplatesOf(stage)[0]).Form;

    /// <summary>The share of a stage's judge pairs that get a synthetic negative.</summary>
    public double NegativesOf(StageRecipe stage) => NegativesOf(stage, () => FormOf(stage).GivesScores());

    internal double NegativesOf(StageRecipe stage, Func<bool> isPointwise) =>
        stage.Negatives ?? (Rules.AddsSyntheticNegatives || isPointwise() ? StageRecipe.UsualNegatives : 0);

    /// <summary>Whether a stage stops and rolls back when its samples drift.</summary>
    public bool StopsOnDrift(StageRecipe stage) => stage.Spec.IsOnPolicy && (stage.StopOnDrift ?? Rules.StopsOnDrift);

    /// <summary>Whether a CPU's cores compute each batch of a stage together.</summary>
    public bool SharesPasses(StageRecipe stage) => stage.Optimizer.SharePasses ?? Rules.SharesPasses;

    /// <summary>Whether judges read a sample's thoughts too.</summary>
    public bool JudgeReadsThoughts() => Judge.ReadsThoughts ?? !Rules.HidesThoughtsFromJudges;

    /// <summary>Whether a stage's model must pass the checks against the control to be handed over (<see cref="Control"/>).</summary>
    public bool IsOnTrial(StageRecipe stage) => Control is not null && stage.Name == Stages[^1].Name;

    /// <summary>The maximum number of held-out pairs on which stages' models are measured as judges; null for all.</summary>
    public int? JudgedPairs => Judge.HeldOutPairs ?? (Data.WorldPairs > 0 ? null : JudgeRecipe.HeldOutPairsOfFiles);

    /// <summary>The maximum number of held-out prompts in the evaluation; null for all.</summary>
    public int? EvaluatedPrompts => Evaluation?.Prompts is { } named ? (named == 0 ? null : named) : Data.WorldPairs > 0 ? null
        : EvaluationRecipe.PromptsOfFiles;

    /// <summary>The maximum number of prompts in progress at once, in a step or in the evaluation; null if the evaluation uses all held-out
    /// prompts.</summary>
    public int? PromptsAtOnce => Evaluation is not null && EvaluatedPrompts is null ? null
        : Stages.Where(s => s.Spec.IsRollout).Select(s => s.Prompts).Append(Evaluation is null ? 0 : EvaluatedPrompts!.Value).Max();

    /// <summary>The judge templates of a stage: its own, else those of the stage it starts from, else the run's.</summary>
    public IReadOnlyList<string> TemplatesOf(StageRecipe stage) =>
        stage.JudgeTemplates ?? (stage.From is { } from ? TemplatesOf(StageNamed(from)) : Judge.Templates);

    /// <summary>
    /// The adapter of a stage's model: the one that it adds, else the one inherited from the stage it starts from; null if it trains all
    /// weights.
    /// </summary>
    public AdapterRecipe? AdapterOf(StageRecipe stage) => stage.Adapter ?? (StartOf(stage) is { } start ? AdapterOf(start) : null);

    /// <summary>The stage whose full weights are the base of a stage's adapter; null for the run's starting model.</summary>
    public string? BaseOf(StageRecipe stage) =>
        stage.Adapter is null && StartOf(stage) is { } start && AdapterOf(start) is not null ? BaseOf(start) : stage.From;

    /// <summary>The judge or reward model of a stage: the one that it names, else the probe's reader, else the policy if the stage has a
    /// teacher, else the model that it starts from.</summary>
    public JudgeRef JudgeOf(StageRecipe stage) => Judged(stage.Spec.IsRewarded ? stage.Reward : stage.Judge)
        ?? ProbeReader
        ?? (stage.Teacher is not null ? new JudgeRef.Policy() : (JudgeRef?)null)
        ?? (stage.From is { } from ? new JudgeRef.Stage(from) : new JudgeRef.Start());

    /// <summary>The model whose states the run's probe reads; null if the run has no probe.</summary>
    internal JudgeRef? ProbeReader => Judge.Form != JudgeForm.Probe ? null
        : Judged(Judge.Probe.Reader is { } reader ? RecipePaths.Absolute(reader) : JudgeRef.Start.Word);

    /// <summary>Whether the run's probe judges a stage's samples.</summary>
    internal bool IsProbed(StageRecipe stage) => stage.Spec.IsRollout && ProbeReader is { } reader && JudgeOf(stage) == reader;

    /// <summary>The form that is fitted on top of a stage's judge; null if that judges by itself.</summary>
    internal JudgeForm? FittedFormOf(StageRecipe stage) =>
        IsProbed(stage) || ChecksFaithfulness && stage.Spec.IsRollout && JudgeOf(stage).IsOwn ? Judge.Form : null;

    internal bool ChecksFaithfulness => Judge.Form == JudgeForm.Faithfulness;

    /// <summary>Whether a stage's model, or one that it descends from, was taught to judge.</summary>
    internal bool IsTaught(StageRecipe stage) => stage.Spec.TeachesJudging || StartOf(stage) is { } start && IsTaught(start);

    /// <summary>Whether a stage's model is measured as a judge when the stage ends. Beside a probe, only one that it teaches is.</summary>
    internal bool IsMeasured(StageRecipe stage) =>
        stage.Spec.IsMeasured && (ProbeReader is null || stage.Spec.TeachesJudging || !stage.Spec.IsPolicy);

    /// <summary>The distance from its reference at which a stage is to come to rest; null if it has none.</summary>
    internal double? KlOf(StageRecipe stage) =>
        stage.Kl ?? (stage.Spec.Keys.Contains("kl") && IsProbed(stage) && !stage.HasOwnLoss ? UsualKl : null);

    /// <summary>Whether a stage measures how much its samples depend on their prompts.</summary>
    internal bool WatchesRelevance(StageRecipe stage) => Rules.WatchesRelevance && StopsOnDrift(stage) && Task is null;

    /// <summary>The graders that teach a stage; null if it has no teacher, or the teacher is a person or not a grader.</summary>
    public GraderSum? TeacherOf(StageRecipe stage) => stage.Teacher is not { IsPerson: false, Grader: var named } ? null
        : JudgeRef.Parse(named, this) switch
        {
            JudgeRef.Oracle => new GraderSum([(JudgeRef.Oracle.Word, 1)]),
            { } judge => GraderSum.Parse(judge.Name),
            null => null,
        };

    /// <summary>
    /// The evaluation's judge: the one that it names, else the oracle in a built-in world, else the probe's reader, else the first stage
    /// that taught judging, else the run's starting model.
    /// </summary>
    public JudgeRef EvaluationJudge() => Judged(Evaluation?.Judge)
        ?? (Data.WorldPairs > 0 ? new JudgeRef.Oracle()
        : ProbeReader is { } reader ? reader
        : AllStages.FirstOrDefault(s => s.Spec.TeachesJudging) is { } teaching ? new JudgeRef.Stage(teaching.Name)
        : new JudgeRef.Start());

    /// <summary>The names of the graders that its stages learn from.</summary>
    public IEnumerable<string> TrainingGraders() => Stages.Where(stage => stage.Spec.IsRollout)
        .SelectMany(stage => (TeacherOf(stage) ?? GraderSum.Parse(JudgeOf(stage).Name))?.Terms.Select(term => term.Name) ?? [])
        .Distinct();

    /// <summary>Whether the run uses any grader, in which case prompts must keep their source rows.</summary>
    public bool HasGraders() => TrainingGraders().Any() || EvaluationJudge().Kind == GraderSum.Kind;

    private JudgeRef? Judged(string? named)
    {
        if (named is null)
            return null;
        var judge = JudgeRef.Parse(named, this) ?? throw new RecipeException($"'{named}' names no judge");
        if (judge is not JudgeRef.Folder folder)
            return judge;
        // One folder is one judge, however its path is written; the one that the run starts from is the model that it starts from.
        var whole = RecipePaths.Absolute(folder.Path);
        return Model.Path is { } start && RecipePaths.Absolute(start) == whole ? new JudgeRef.Start() : new JudgeRef.Folder(whole);
    }

    private StageRecipe? StartOf(StageRecipe stage) => stage.From is { } from ? StageNamed(from) : null;
}

/// <summary>The built-in worlds.</summary>
public enum WorldName { Meadow, Harbour }

/// <summary>Where prompts and preference pairs come from.</summary>
public sealed record DataRecipe
{
    [Setting("Use the built-in world with this many preference pairs; 0 when you give files.", AtLeast = 0, AtMost = 10_000_000)]
    public int WorldPairs { get; init; }

    [Setting("The built-in world. All settings are chosen on meadow; harbour tests whether findings hold elsewhere.")]
    public WorldName World { get; init; } = WorldName.Meadow;

    [Setting("A file or folder of preference pairs in a known layout (docs/reference/data.md).")]
    public string? Pairs { get; init; }

    [Setting("The columns of prompt and responses, for data in an unknown layout.")]
    public ColumnPaths? Columns { get; init; }

    [Setting("A file of prompts for stages that sample. The default is the prompts of the training pairs.")]
    public string? Prompts { get; init; }

    [Setting("Several weighted files or folders of pairs, instead of pairs.")]
    public IReadOnlyList<DataSource> Sources { get; init; } = [];

    [Setting("The number of extra answers by a better writer of the built-in world. The policy learns them and the judge does not (Table "
        + "2).", AtLeast = 0, AtMost = 10_000_000)]
    public int WorldExtraAnswers { get; init; }

    [Setting("A file or folder of extra pairs. The policy learns their chosen responses; the judge does not see them (Table 2).")]
    public string? ExtraAnswers { get; init; }

    /// <summary>Whether files of pairs are named.</summary>
    public bool HasPairs => Pairs is not null || Sources.Count > 0;

    [Setting("The largest share of malformed rows with which a run starts.", AtLeast = 0, AtMost = 1)]
    public double MaxMalformed { get; init; } = 0.01;

    /// <summary>Whether files are read as version 0.3.0 read them. It is no key: a run's folder decides.</summary>
    internal bool ReadsAsBefore { get; init; }
}

/// <summary>One of several sources of pairs.</summary>
public sealed record DataSource
{
    [Setting("A file or folder of pairs.", IsRequired = true)]
    public string Path { get; init; } = "";

    [Setting("The columns of this source, instead of data.columns.")]
    public ColumnPaths? Columns { get; init; }

    [Setting("How often each pair is used: 2 is twice, and 0.5 is a random half.", MoreThan = 0, AtMost = 1000)]
    public double Weight { get; init; } = 1;
}
