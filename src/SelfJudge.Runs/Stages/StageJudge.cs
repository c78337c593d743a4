using SelfJudge.Abstractions;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Data.Tasks;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Probes;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Tasks;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Judging;
using SelfJudge.Runs.Logs;
using SelfJudge.Runs.Models;
using SelfJudge.Runs.Teaching;

namespace SelfJudge.Runs.Stages;

/// <summary>A stage's judge of any kind: how prompts ask it, what it learns before the first step, and what it leaves beside the model.
/// </summary>
internal sealed class StageJudge(StageContext context, ChatJudges judges, PhaseMeter phase, JudgeSource source, string runId)
{
    private ProbeLearner? _learner;
    private Probe? _guard;

    /// <summary>Its id in requests.</summary>
    public string Model => source.Id;

    /// <summary>How far a judge that learns labels by itself can be trusted; null for any other judge.</summary>
    public JudgeTrust? Trust => IsProbe ? JudgeTrust.Of(_learner!.Probe) : null;

    public FeedbackKind Kind => Stage.Spec.Feedback switch
    {
        SampleFeedback.Reward => IsRewardModel ? FeedbackKind.RewardModel : FeedbackKind.JudgeLikelihood,
        SampleFeedback.Acceptance => FeedbackKind.RejectionSampling,
        SampleFeedback.WinShare => FeedbackKind.WinShare,
        _ => FeedbackKind.Tournament,
    };

    private Recipe Recipe => context.Recipe;
    private StageRecipe Stage => context.Stage;
    private bool IsProbe => Recipe.IsProbed(Stage);
    private TaskCard? Card => (context.Data as ExampleData)?.Card;

    private bool IsInherited => Recipe.Continues is not null || Recipe.Judge.Probe.From is not null;

    private bool IsRewardModel => source.IsModel && !IsProbe && context.Host.DescriptionOf(Model).HasScalarHead;

    // Answers that follow such labels lose relevance, which is then no sign of drift.
    private bool IsRelevanceOverruled => IsProbe && _learner!.Probe.Rules is { RelevanceShare: < 1 };

    // As a source of rewards, a pointwise model judges against a blank response.
    private bool Grades => IsProbe || Stage.Kl is not null
        || source.IsModel && !Stage.Spec.IsRewarded && Recipe.FormOf(Stage).GivesScores();

    /// <summary>How the next step's prompts are to ask.</summary>
    public Scoring ScoringAt(StageProgress progress) => new(IsRewardModel ? Scorer.RewardModel : Grades ? Scorer.Grades : Scorer.None)
    {
        Weights = Recipe.FittedFormOf(Stage) is null || progress.IsJudgedByReference ? null
            : IsProbe ? _learner!.Probe : Card!.Judge,
        Steering = ReplySteering.For(Card),
        Guard = _guard,
        IsByReference = progress.IsJudgedByReference,
        MeasuresKl = Recipe.KlOf(Stage) is not null,
        WatchesRelevance = Recipe.WatchesRelevance(Stage) && !IsRelevanceOverruled,
        // A distance is per answer, so it means the same in every run of a line only at one length.
        LearnedTokens = Recipe.Batch is not null && Recipe.KlOf(Stage) is not null ? Recipe.Sampling.MaxNewTokens : null,
        SendsScores = Recipe.KlOf(Stage) is not null || Stage.Teacher is not null,
    };

    /// <summary>What a step logs of this kind of judge.</summary>
    public IEnumerable<KeyValuePair<string, double>> FiguresOf(IEnumerable<TripletBatch> batches) =>
        source.Endpoint is null ? [] : RolloutFigures.OfEndpoint(batches);

    /// <summary>Fits the run's probe to the data, unless an earlier stage has.</summary>
    public async Task Prepare()
    {
        judges.KeepVerdicts(source, context.Folder.Grades);
        if (Recipe.ProbeReader is not { } named)
            return;
        var reader = await JudgeCatalog.Open(JudgeCatalog.Of(named, runId, Recipe, context.Folder), context.Host, judges, Recipe);
        _learner = await Task.Run(() =>
            new ProbeLearner(new ProbeReader(context.Host, reader), Recipe, context.Folder, phase));
        var addsPairs = IsInherited && Recipe.Judge.Probe.Pairs > 0 && context.Data.Pairs.Count > 0;
        if (_learner.Restore() && Stage.Teacher is null && !addsPairs)
            return;
        await _learner.ReadData(await Task.Run(PairsOfProbe));
        await _learner.Learn([]);
    }

    /// <summary>Gives all of a teacher's labels so far to a judge that learns them by itself.</summary>
    public Task Learn(IEnumerable<Labelled> labels) =>
        IsProbe ? _learner!.Learn([.. labels.SelectMany(labelled => labelled.Pairs)]) : Task.CompletedTask;

    /// <summary>Measures the judge. A model that was taught to judge takes the probe's place if it is right more often.</summary>
    public async Task<StageProgress> Check(StageProgress progress)
    {
        var gate = new JudgeGate(context, judges, phase);
        if (!IsProbe)
            return progress with { JudgeCheck = await gate.Measure(Model, IsRewardModel) };
        var hasRival = Recipe.IsTaught(Stage) && Stage is { Teacher: null, Judge: null, Reward: null };
        // The earlier run has checked this judge, with held-out pairs that this one lacks.
        if (Recipe.Continues is { Policy: var policy } && gate.Pairs.Count == 0)
        {
            var inherited = ProbeFile.Find(context.Folder.OutputOf(Recipe, Recipe.StageNamed(policy)));
            return progress with { IsJudgedByReference = hasRival && inherited is null };
        }
        var unseen = IsInherited ? ProbePairs.Unknown(context.Folder, gate.Pairs) : gate.Pairs;
        gate = new JudgeGate(context, judges, phase) { Pairs = _learner!.Measurable(unseen) };
        var probe = await _learner.Measure(gate.Pairs, mayUseLabels: !hasRival);
        return hasRival && await gate.Measure(context.InitialModel, isRewardModel: false) is { } taught && taught.Accuracy > probe?.Accuracy
            ? progress with { JudgeCheck = taught, IsJudgedByReference = true } : progress with { JudgeCheck = probe };
    }

    /// <summary>Fits the heads that need no labels: the probe's, and one that watches for drift beside any other judge.</summary>
    public async Task LearnRelevance(StageProgress progress)
    {
        await (_learner?.LearnRelevance() ?? Task.CompletedTask);
        if (!Recipe.WatchesRelevance(Stage) || IsProbe && !progress.IsJudgedByReference)
            return;
        var bare = new ProbeReader(context.Host, RunModels.Chain(runId, Recipe, context.Folder, Stage.From)[0].Id);
        _guard = new Probe { Relevance = await ProbeLearner.RelevanceOf(bare, phase), LikelihoodWeight = 0 };
    }

    /// <summary>Writes how the stage's model is to be judged into its folder.</summary>
    public void Save(string folder, StageProgress progress)
    {
        var isProbed = _learner is not null && !progress.IsJudgedByReference && !Stage.Spec.TeachesJudging;
        if (isProbed)
            ProbeFile.Write(folder, _learner!.Probe);
        if (Card is { } card)
            TaskFile.Write(folder, card with { MostCellsOfWhole = MostCellsOfWhole(card) });
        else if (!isProbed || Recipe.IsTaught(Stage))
            JudgeCard.Write(folder, Recipe.TemplatesOf(Stage));
    }

    private int? MostCellsOfWhole(TaskCard card)
    {
        var inherited = Recipe.Continues is not { Policy: var policy } ? null
            : TaskFile.Find(context.Folder.OutputOf(Recipe, Recipe.StageNamed(policy)))?.MostCellsOfWhole;
        return card.Judge.Rewrites ? WholeTextLimit.Of(context.Folder, card.Judge.Cells!) ?? inherited : null;
    }

    private IReadOnlyList<PreferenceExample> PairsOfProbe()
    {
        var pairs = ProbePairs.Of(Recipe, context.Data, () => context.Host.EncoderOf(context.Policy));
        if (IsInherited)
        {
            var earlier = ProbePairs.Find(context.Folder) ?? throw new DataException("more labels would replace what "
                + "the probe has learned, because its earlier pairs are gone or have changed. Put the first run's data "
                + "back and continue that run, or align the original model with all labels as --data");
            pairs = [.. earlier, .. ProbePairs.Unknown(context.Folder, pairs)];
        }
        if (Recipe.Rules.ContinuesRuns)
            ProbePairs.Write(context.Folder, pairs);
        return pairs;
    }
}
