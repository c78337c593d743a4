using SelfJudge.Preferences.Faithfulness;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Settings;
using SelfJudge.Preferences.Templates;
using SelfJudge.Preferences.Tournaments;

namespace SelfJudge.Abstractions;

/// <summary>Asks a prompt grain to sample completions, have them compared or rewarded and, in training, send triplets.</summary>
[GenerateSerializer, Immutable, Alias("sj.PromptRequest")]
public sealed record PromptRequest
{
    /// <summary>The prompt's place in its batch.</summary>
    [Id(0)]
    public required int Index { get; init; }

    /// <summary>The prompt: a dialogue up to where the model is to answer.</summary>
    [Id(1)]
    public required IReadOnlyList<Turn> Turns { get; init; }

    /// <summary>The name of the model host that samples.</summary>
    [Id(2)]
    public required string PolicyHost { get; init; }

    /// <summary>The id of the policy on its host.</summary>
    [Id(3)]
    public required string PolicyModel { get; init; }

    /// <summary>The name of the model host that judges or rewards.</summary>
    [Id(4)]
    public required string JudgeHost { get; init; }

    /// <summary>The id of the judge or reward model on its host.</summary>
    [Id(5)]
    public required string JudgeModel { get; init; }

    /// <summary>Judge templates by name.</summary>
    [Id(6)]
    public required IReadOnlyList<string> JudgeTemplates { get; init; }

    /// <summary>Completions to sample.</summary>
    [Id(7)]
    public required int Samples { get; init; }

    /// <summary>The options for sampling the completions.</summary>
    [Id(8)]
    public required SamplingOptions Sampling { get; init; }

    /// <summary>The prompt's seed in this round. The seeds of its completions and its bracket derive from it.</summary>
    [Id(9)]
    public required ulong Seed { get; init; }

    /// <summary>If set, the requests of all prompts in the cohort form device batches of fixed composition.</summary>
    [Id(16)] // 10 and 11 were its key and its size
    public Cohort? Cohort { get; init; }

    /// <summary>The triplets to send in training; null if only the answer is wanted.</summary>
    [Id(12)]
    public TripletRequest? Training { get; init; }

    /// <summary>How the completions are judged or rewarded.</summary>
    [Id(13)]
    public FeedbackKind Feedback { get; init; } = FeedbackKind.Tournament;

    /// <summary>The temperature of statistical rejection sampling.</summary>
    [Id(14)]
    public double AcceptanceBeta { get; init; } = 0.1;

    /// <summary>How the completions' likelihood counts in their bracket; null where the judge decides alone.</summary>
    [Id(15)]
    public PriorRequest? Prior { get; init; }

    /// <summary>Which pairs of completions are compared when the reward is the share of wins.</summary>
    [Id(17)]
    public ComparisonStrategy Comparisons { get; init; }

    /// <summary>The revision of the rules for playing the prompt (<see cref="Revisions"/>).</summary>
    [Id(18)]
    public int Revision { get; init; } = Revisions.Latest;

    /// <summary>See <see cref="SampleRequest.Branch"/>.</summary>
    [Id(19)]
    public double Branch { get; init; }

    /// <summary>Whether the judge is also the loss's reference, so that the pass which grades a sample can read its likelihood.</summary>
    [Id(20)]
    public bool JudgeIsReference { get; init; }

    /// <summary>Whether the judge reads the thoughts of a model that thinks aloud, and not only its answer.</summary>
    [Id(21)]
    public bool JudgeReadsThoughts { get; init; }

    /// <summary>Null if nothing is known of the judge but its name.</summary>
    [Id(22)]
    internal Scoring? Scoring { get; init; }

    [Id(23)]
    internal ReplySteering? Steering { get; init; }

    [Id(24)]
    internal IReadOnlyList<string>? Stop { get; init; }

    /// <summary>If set, a first sample with less doubt is the answer, and no others are drawn.</summary>
    [Id(25)]
    internal int? TournamentDoubt { get; init; }

    /// <summary>If set, a row without a good sample is written again by sentences, in at most so many tokens.</summary>
    [Id(26)]
    internal int? RewriteWithin { get; init; }

    /// <summary>Names the weights of policy and judge if they cannot change, so that rows may share work.</summary>
    [Id(27)]
    internal string? FrozenAs { get; init; }

    /// <summary>A longer row is written by sentences at once.</summary>
    [Id(28)]
    internal int? MostCellsOfWhole { get; init; }

    /// <summary>The counts that guide a rewriting; null if there is to be none.</summary>
    internal CellHabits? Rewriter => RewriteWithin is not null && Feedback == FeedbackKind.Tournament
        && Scoring?.Weights is FaithfulnessScore { Rewrites: true } judge ? judge.Cells : null;
}

/// <summary>How a stage judges or rewards a prompt's completions in training.</summary>
public enum FeedbackKind
{
    /// <summary>A bracket of pairwise judgments.</summary>
    Tournament,

    /// <summary>Each completion is judged against one of the others, and statistical rejection sampling accepts one (RSO).</summary>
    RejectionSampling,

    /// <summary>A reward model scores each.</summary>
    RewardModel,

    /// <summary>Each is judged against a blank response; the likelihood of its judge token is its reward.</summary>
    JudgeLikelihood,

    /// <summary>Pairs are judged, and each is rewarded by its share of wins.</summary>
    WinShare,
}

/// <summary>Specifies how a prompt's bracket is turned into triplets in training.</summary>
/// <param name="RunId">The key of the trainer that gets the triplets.</param>
/// <param name="Epoch">The epoch in which the trainer opened the stage.</param>
/// <param name="PolicyVersion">The version that the step is to learn from.</param>
/// <param name="MaxStaleness">Completions more than this many versions older than <paramref name="PolicyVersion"/> are sampled again; null
/// accepts any.</param>
/// <param name="RequireAgreement">Whether a comparison yields no preference if its two presentation orders disagree.</param>
[GenerateSerializer, Immutable, Alias("sj.TripletRequest")]
public sealed record TripletRequest(
    [property: Id(0)] string RunId,
    [property: Id(1)] string Stage,
    [property: Id(7)] long Epoch,
    [property: Id(2)] int Step,
    [property: Id(3)] TripletPattern Pattern,
    [property: Id(4)] long PolicyVersion,
    [property: Id(5)] int? MaxStaleness,
    [property: Id(6)] bool RequireAgreement = false)
{
    /// <summary>How many of a step's first prompts also send all their samples and their bracket, for the run's report.</summary>
    [Id(8)]
    public int ShownPrompts { get; init; }
}

/// <summary>All samples of a prompt and their bracket.</summary>
/// <param name="Bracket">Null if the method plays no bracket.</param>
[GenerateSerializer, Immutable, Alias("sj.ShownPrompt")]
public sealed record ShownPrompt([property: Id(0)] IReadOnlyList<Completion> Completions, [property: Id(1)] Bracket? Bracket)
{
    /// <summary>The prompt as the policy saw it.</summary>
    [Id(2)]
    public int[] PromptIds { get; init; } = [];

    [Id(3)]
    internal PromptSpan[]? Timeline { get; init; }

    /// <summary>Each completion's score, if graders judged them.</summary>
    [Id(4)]
    internal List<double?>? Scores { get; init; }
}

/// <summary>The result of playing a prompt.</summary>
/// <param name="Bracket">Unplayed where no tournament was asked for.</param>
/// <param name="Priors">The likelihood prior added to the judge's log-odds of each completion, in nats; null if the judge decided
/// alone.</param>
[GenerateSerializer, Immutable, Alias("sj.PromptOutcome")]
public sealed record PromptOutcome(
    [property: Id(0)] int Index,
    [property: Id(1)] IReadOnlyList<Completion> Completions,
    [property: Id(2)] Bracket Bracket,
    [property: Id(3)] IReadOnlyList<double>? Priors = null)
{
    /// <summary>Each completion's score, if graders judged them.</summary>
    [Id(4)]
    public IReadOnlyList<double?>? Scores { get; init; }

    [Id(5)]
    internal PromptSpan[]? Timeline { get; init; }

    /// <summary>The completion that won the bracket: the answer.</summary>
    public Completion Champion => Completions[Bracket.Champion];
}

/// <summary>One preference and its lineage.</summary>
[GenerateSerializer, Immutable, Alias("sj.Triplet")]
public sealed record Triplet
{
    /// <summary>The index of the match that it comes from. Extra matches are numbered after those of the prompt's bracket.</summary>
    [Id(0)]
    public required int Match { get; init; }

    [Id(1)]
    public required int[] PromptIds { get; init; }

    [Id(2)]
    public required Completion Chosen { get; init; }

    [Id(3)]
    public required Completion Rejected { get; init; }

    /// <summary>The judge's score of the chosen completion, in [0, 1].</summary>
    [Id(4)]
    public required double ChosenScore { get; init; }

    [Id(5)]
    public required double RejectedScore { get; init; }

    [Id(6)]
    public required bool OrdersAgree { get; init; }

    [Id(7)]
    public required string Prompt { get; init; }

    /// <summary>The likelihood prior added to the chosen completion's log-odds, in nats; 0 if the judge decided alone.</summary>
    [Id(8)]
    public double Prior { get; init; }

    /// <summary>The reference's log-probability of the chosen completion, if the judge read it.</summary>
    [Id(9)]
    public double? ReferenceChosen { get; init; }

    /// <summary>The reference's log-probability of the rejected completion, if the judge read it.</summary>
    [Id(10)]
    public double? ReferenceRejected { get; init; }

    /// <summary>The probability that the chosen completion is the better one, according to the judge and the prior.</summary>
    public double Probability => MatchLabels.Probability(ChosenScore, RejectedScore, Prior);
}

/// <summary>All triplets of one prompt in one step: one event of the triplet stream. Run, stage, epoch, step and prompt identify the batch;
/// the match identifies a triplet within it.</summary>
[GenerateSerializer, Immutable, Alias("sj.TripletBatch")]
public sealed record TripletBatch
{
    [Id(0)]
    public required string RunId { get; init; }

    [Id(1)]
    public required string Stage { get; init; }

    /// <summary>The epoch of the trainer that requested the batch. A run restarted under the same path has a different epoch.</summary>
    [Id(11)]
    public required long Epoch { get; init; }

    [Id(2)]
    public required int Step { get; init; }

    [Id(3)]
    public required int PromptIndex { get; init; }

    /// <summary>The key of the prompt grain that receives the acknowledgement.</summary>
    [Id(4)]
    public required string PromptGrain { get; init; }

    [Id(5)]
    public required IReadOnlyList<Triplet> Triplets { get; init; }

    /// <summary>Matches between identical completions, which make no preference.</summary>
    [Id(6)]
    public required int Identical { get; init; }

    /// <summary>The verdict of every judged match, from which the judge's health is computed.</summary>
    [Id(7)]
    public required IReadOnlyList<Preferences.Judging.Verdict> Verdicts { get; init; }

    [Id(8)]
    public required CompletionSummary Completions { get; init; }

    /// <summary>The completions with their rewards, where they were rewarded one by one instead of compared.</summary>
    [Id(9)]
    public required IReadOnlyList<RewardedCompletion> Rewarded { get; init; }

    /// <summary>Comparisons that make no preference because their orders disagree.</summary>
    [Id(10)]
    public int Inconsistent { get; init; }

    /// <summary>Other metrics of the prompt's samples and matches, keyed by the names under which a step logs their means.</summary>
    [Id(12)]
    public IReadOnlyDictionary<string, double> Figures { get; init; } = new Dictionary<string, double>();

    /// <summary>Null except for the prompts of <see cref="TripletRequest.ShownPrompts"/>.</summary>
    [Id(13)]
    public ShownPrompt? Shown { get; init; }

    /// <summary>Null unless <see cref="Scoring.SendsScores"/>.</summary>
    [Id(14)]
    internal List<ScoredCompletion>? Scored { get; init; }

    /// <summary>How each completion begins; null unless <see cref="Scoring.WatchesRelevance"/>.</summary>
    [Id(15)]
    internal List<string>? Openings { get; init; }
}

/// <summary>A completion and its reward from the stage's feedback.</summary>
[GenerateSerializer, Immutable, Alias("sj.RewardedCompletion")]
public sealed record RewardedCompletion([property: Id(0)] int[] PromptIds, [property: Id(1)] Completion Completion,
    [property: Id(2)] double Reward, [property: Id(3)] string Prompt);

/// <summary>Summary statistics of a prompt's completions.</summary>
/// <param name="Stopped">How many ended with an end token.</param>
/// <param name="NegativeLogProbSum">Summed over all their tokens. Divided by <paramref name="Tokens"/>, it estimates the policy's entropy
/// per token.</param>
[GenerateSerializer, Immutable, Alias("sj.CompletionSummary")]
public sealed record CompletionSummary([property: Id(0)] int Count, [property: Id(1)] int Tokens, [property: Id(2)] int Shortest,
    [property: Id(3)] int Longest, [property: Id(4)] int Stopped, [property: Id(5)] double NegativeLogProbSum);
