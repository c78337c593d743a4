using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Settings;

namespace SelfJudge.Preferences.Recipes;

/// <summary>Prompts that training never sees.</summary>
public enum HeldOutSplit { Test, Validation }

/// <summary>Measurement at the end: every evaluated stage's model answers held-out prompts, and a judge compares its answers with the
/// baseline's.</summary>
public sealed record EvaluationRecipe
{
    /// <summary>The name of the model that the run starts from, before any stage.</summary>
    public const string Start = JudgeRef.Start.Word;

    /// <summary>The display name of one of the run's models.</summary>
    public static string Called(string model) => model == Start ? new JudgeRef.Start().Called : model;

    /// <summary>The default number of evaluation prompts for data from files, if <see cref="Prompts"/> is unset.</summary>
    public const int PromptsOfFiles = 100;

    internal const string Sft = "SFT";

    [Setting("The opponent in win rates: a stage, or start (the run's initial model). The default is the stage SFT, or start on file data "
        + "without that stage.")]
    public string? Baseline { get; init; }

    [Setting("The judge: oracle, a stage, start, a name from judge.endpoints or judge.graders, graders (their sum), or a model path such "
        + "as ./judge. The default is the oracle in the built-in world, otherwise the run's probe, "
        + "otherwise the first jsft stage, otherwise start.")]
    public string? Judge { get; init; }

    [Setting("How to count a pair when the judge's two orders disagree: as a tie, or by the mean over both orders.")]
    public InconsistentPairs Inconsistent { get; init; } = InconsistentPairs.Tie;

    [Setting("The held-out prompts to use. Choose settings on validation and report results on test.")]
    public HeldOutSplit Split { get; init; } = HeldOutSplit.Test;

    [Setting("The most prompts to use; 0 means all. The default is all of the built-in world's, or 100 from files.", AtLeast = 0)]
    public int? Prompts { get; init; }

    [Setting("Stages, or start, whose models also answer by self-rejection: a tournament of their own samples.")]
    public IReadOnlyList<string> Rejection { get; init; } = [];

    [Setting("The numbers of samples in those tournaments.", AtLeast = 1, AtMost = 1024)]
    public IReadOnlyList<int> RejectionSamples { get; init; } = [4, 16];

    [Setting("Adds the likelihood of samples to the judge's verdicts in those tournaments.")]
    public MatchPrior Prior { get; init; } = new();
}
