using SelfJudge.Preferences.Recipes;

namespace SelfJudge.Reproduction;

/// <summary>The metric of a table's row.</summary>
public enum PaperMetric
{
    /// <summary>The share of held-out prompts on which an answer beats the SFT model's, with ties as half. The paper instead reports
    /// AlpacaEval wins against text-davinci-003, judged by GPT-4.</summary>
    WinRate,

    /// <summary>Accuracy on held-out pairs.</summary>
    JudgeAccuracy,

    /// <summary>Mean words of an answer.</summary>
    Length,

    /// <summary>Mean share of three-word sequences that occurred earlier in the same answer.</summary>
    Repetition,

    /// <summary>The share of training preferences that the oracle agrees with in a stage's first ten steps, excluding the oracle's ties.
    /// The paper does not report it.</summary>
    FirstAgreement,

    /// <summary>The same agreement in the stage's last ten steps.</summary>
    LastAgreement,
}

/// <summary>How a metric is named and written.</summary>
public static class PaperMetrics
{
    public static string Label(this PaperMetric metric) => metric switch
    {
        PaperMetric.WinRate => "win rate, %",
        PaperMetric.JudgeAccuracy => "judge accuracy, %",
        PaperMetric.Length => "length, words",
        PaperMetric.Repetition => "repetition, %",
        PaperMetric.FirstAgreement => "oracle agrees, first ten steps, %",
        _ => "oracle agrees, last ten steps, %",
    };

    public static string Show(this PaperMetric metric, double value) =>
        metric == PaperMetric.Length ? $"{value:0.0}" : $"{value * 100:0.0}";

    /// <summary>Formats an interval; empty if there is none.</summary>
    public static string Show(this PaperMetric metric, IReadOnlyList<double>? interval) =>
        interval is null ? "" : $"{metric.Show(interval[0])} to {metric.Show(interval[1])}";
}

/// <summary>A cell of one of the paper's tables or figures, and the stage that reproduces it.</summary>
/// <param name="Row">The row's name in the paper.</param>
/// <param name="Paper">The paper's figure, in percent; null where a figure shows it without a number.</param>
/// <param name="Recipe">The name of the recipe file, without its extension.</param>
/// <param name="Stage">The stage whose model is measured.</param>
/// <param name="Samples">The size of the tournament behind each answer; 1 means no tournament.</param>
public sealed record PaperCell(string Row, PaperMetric Metric, double? Paper, string Recipe, string Stage, int Samples = 1);

/// <summary>A claim of the paper about some rows of a table: their weighted sum plus a margin is above zero.</summary>
/// <param name="Terms">The rows, each with its weight in the sum.</param>
public sealed record PaperClaim(PaperMetric Metric, string Statement, IReadOnlyList<(double Weight, string Row)> Terms, double Margin = 0)
{
    /// <summary>A possible reason for it to fail here. It describes the setup, and states no result.</summary>
    public string Otherwise { get; init; } = "";

    /// <summary>One row is above another.</summary>
    public static PaperClaim Above(PaperMetric metric, string above, string below) =>
        new(metric, $"{above} above {below}", [(1, above), (-1, below)]);

    /// <summary>One row is not below another by more than a margin.</summary>
    public static PaperClaim Keeps(PaperMetric metric, string row, string reference, double margin) =>
        new(metric, $"{row} within {margin * 100:0} points of {reference}", [(1, row), (-1, reference)], margin);

    /// <summary>The gain from the second row to the third is smaller than that from the first to the second.</summary>
    public static PaperClaim Shrinks(PaperMetric metric, string first, string second, string third) =>
        new(metric, $"from {second} to {third} less than from {first} to {second}", [(-1, first), (2, second), (-1, third)]);
}

/// <summary>A table or figure of the paper.</summary>
/// <param name="Finding">What the paper concludes from it.</param>
/// <param name="Departs">How the setup here differs from the paper's.</param>
public sealed record PaperTable(string Id, string Title, string Finding, string Departs, IReadOnlyList<PaperCell> Cells,
    IReadOnlyList<PaperClaim> Claims)
{
    /// <summary>The id of the paper's table that this one reproduces or varies: "1" for "1-equal".</summary>
    public string Beside => Id.Split('-')[0];

    /// <summary>The built-in world that it is reproduced in.</summary>
    public WorldName World { get; init; } = WorldName.Meadow;

    /// <summary>Its finding with its source, so that nobody reads it as a result of the run.</summary>
    public string AttributedFinding => $"{(Id == Beside ? "The paper's claim" : "The claim under test")}: \"{Finding}\"";

    /// <summary>The table in a world. The remarks describe meadow, so they are dropped in any other.</summary>
    public PaperTable In(WorldName world) => world == World ? this : WithoutRemarks() with { World = world };

    /// <summary>The table for runs with changed recipes, which the remarks do not describe.</summary>
    public PaperTable WithoutRemarks() => this with { Claims = [.. Claims.Select(c => c with { Otherwise = "" })] };

    /// <summary>"Table 1", "Figure 4".</summary>
    public string Name => Id.StartsWith("figure", StringComparison.Ordinal) ? "Figure" + Id[6..] : "Table " + Id;
}

/// <summary>The comparisons of Lee et al. 2024, with its figures.</summary>
public static class PaperTables
{
    private static readonly int[] Tournaments = [1, 2, 4, 8, 16, 32];

    private static readonly IReadOnlyList<PaperTable> Known =
    [
        Table("1", "Self-Judge against its baselines", "Self-Judge is above every baseline.",
            "As in the paper, RSO uses the JM to judge the SFT model's samples, and ReST, RAFT and RLHF use a reward model. The paper's "
            + "SFT model and JM also learned further answers (table 2); these learned only the pairs' answers.",
            [
                Win("SFT", 24.75, "sft", "SFT"),
                Win("DPO", 35.14, "dpo-sft", "DPO from SFT"),
                Win("RSO", 34.27, "rso", "RSO"),
                Win("ReST", 27.43, "rest", "ReST"),
                Win("RAFT", 32.50, "raft", "RAFT"),
                Win("RLHF", 33.46, "ppo", "PPO"),
                Win("Self-Judge", 44.88, "self-judge", "Self-Judge"),
            ],
            Above("Self-Judge", "SFT", "DPO", "RLHF", "RSO", "ReST", "RAFT")),
        Table("1-equal", "Every method with as many samples", "Self-Judge is above every baseline, and its own tournament adds to that.",
            "This table is not in the paper, where Self-Judge has two samples a prompt and RSO, ReST and RAFT have eight. Here every "
            + "method that samples has eight. Self-Judge learns its champion against a first-round loser, with a likelihood anchor and a "
            + "prior. RSO and ReST have a prior too, chosen on validation prompts.",
            [
                Win("SFT", null, "sft", "SFT"),
                Win("DPO", null, "dpo-sft", "DPO from SFT"),
                Win("RSO", null, "rso-prior", "RSO with prior"),
                Win("ReST", null, "rest-prior", "ReST with prior"),
                Win("RAFT", null, "raft", "RAFT"),
                Win("RLHF", null, "ppo-8", "PPO of 8"),
                Win("Self-Judge", null, "self-judge-prior", "Self-Judge with prior"),
                Win("Self-Judge + rejection N=16", null, "self-judge-prior", "Self-Judge with prior", 16),
                Win("Self-Judge, pointwise", null, "self-judge-pointwise", "Pointwise Self-Judge"),
            ],
            [.. Above("Self-Judge", "SFT", "DPO", "RLHF", "RSO", "ReST", "RAFT", "Self-Judge, pointwise"),
                .. Above("Self-Judge + rejection N=16", "Self-Judge", "RSO", "ReST", "RAFT")]),
        Table("2", "Judges and what they were taught",
            "A judge that also learned to answer is above a judge alone and above a reward model; answers beyond the pairs help the "
            + "policy, not the judge.",
            "The paper's further answers come from HH's online split, which an aligned model wrote. Here a better writer of the built-in "
            + "world writes them.",
            [
                Accuracy("RM", 66.11, "rm", "RM"),
                Accuracy("JM, judgments alone", 66.49, "judge-only", "Judge only"),
                Accuracy("JM, JSFT", 68.32, "jsft", "JSFT"),
                Accuracy("JM, JSFT and further answers", 67.84, "jsft-extra", "JSFT extra"),
                Win("JM, JSFT", 5.78, "jsft", "JSFT"),
                Win("JM, JSFT and further answers", 20.26, "jsft-extra", "JSFT extra"),
            ],
            [
                PaperClaim.Above(PaperMetric.JudgeAccuracy, "JM, JSFT", "JM, judgments alone"),
                PaperClaim.Above(PaperMetric.JudgeAccuracy, "JM, JSFT", "RM"),
                PaperClaim.Above(PaperMetric.JudgeAccuracy, "JM, JSFT", "JM, JSFT and further answers"),
                PaperClaim.Above(PaperMetric.WinRate, "JM, JSFT and further answers", "JM, JSFT"),
            ]),
        Table("3", "RLHF by a judge's likelihood",
            "The judge token's likelihood against a blank response is a worse reward for RLHF than a reward model's score.",
            "The paper's third JM, with further answers (28.5), is left out.",
            [
                Win("RM", 33.46, "ppo", "PPO"),
                Win("JM, judgments alone", 26.18, "ppo-judge-only", "PPO by judge only"),
                Win("JM, JSFT", 29.63, "ppo-judge", "PPO by JM"),
            ],
            Above("RM", "JM, judgments alone", "JM, JSFT")),
        Table("4", "Offline, off-policy, on-policy",
            "With the same judge, on-policy learning beats off-policy learning, which beats offline learning.", "",
            [
                Win("Offline", 28.57, "dpo", "DPO"),
                Win("Off-policy", 32.03, "off-policy", "Off-policy"),
                Win("On-policy", 44.88, "self-judge", "Self-Judge"),
            ],
            [PaperClaim.Above(PaperMetric.WinRate, "On-policy", "Off-policy"),
                PaperClaim.Above(PaperMetric.WinRate, "Off-policy", "Offline")]),
        Table("5", "Principles and rationales", "Judging by principle improves a judge, and rationales improve it further.",
            "The world has UltraFeedback's four principles, and uses grades as rationales.",
            [
                Accuracy("RM", 79.9, "rm", "RM"),
                Accuracy("JM", 80.5, "jm", "JM"),
                Accuracy("JM-P", 81.6, "jm-p", "JM-P"),
                Accuracy("JM-PR", 84.0, "jm-pr", "JM-PR"),
                Win("JM", 67.4, "jm", "JM"),
                Win("JM-P", 59.3, "jm-p", "JM-P"),
                Win("JM-PR", 65.7, "jm-pr", "JM-PR"),
            ],
            [
                PaperClaim.Above(PaperMetric.JudgeAccuracy, "JM", "RM"),
                PaperClaim.Above(PaperMetric.JudgeAccuracy, "JM-P", "JM"),
                PaperClaim.Above(PaperMetric.JudgeAccuracy, "JM-PR", "JM-P"),
                PaperClaim.Above(PaperMetric.WinRate, "JM", "JM-P"),
                PaperClaim.Above(PaperMetric.WinRate, "JM-PR", "JM-P"),
            ]),
        Table("6", "Self-rejection on top", "A tournament among 16 of its own answers improves either model.", "",
            [
                Win("SFT", 68.99, "sft", "SFT"),
                Win("DPO", 80.25, "dpo-sft", "DPO from SFT"),
                Win("RSO", 77.67, "rso", "RSO"),
                Win("ReST", 72.95, "rest", "ReST"),
                Win("RAFT", 71.08, "raft", "RAFT"),
                Win("RLHF", 71.68, "ppo", "PPO"),
                Win("Self-Judge (JM)", 80.75, "self-judge", "Self-Judge"),
                Win("Self-Judge (JM), N = 16", 84.47, "self-judge", "Self-Judge", 16),
                Win("Self-Judge (JM-PR)", 79.98, "self-judge-pr", "Self-Judge PR"),
                Win("Self-Judge (JM-PR), N = 16", 88.39, "self-judge-pr", "Self-Judge PR", 16),
                .. Agreement("Self-Judge (JM)", "self-judge", "Self-Judge"),
                .. Agreement("Self-Judge (JM-PR)", "self-judge-pr", "Self-Judge PR"),
            ],
            [
                PaperClaim.Above(PaperMetric.WinRate, "Self-Judge (JM), N = 16", "Self-Judge (JM)"),
                PaperClaim.Above(PaperMetric.WinRate, "Self-Judge (JM-PR), N = 16", "Self-Judge (JM-PR)"),
                PaperClaim.Above(PaperMetric.WinRate, "Self-Judge (JM-PR), N = 16", "Self-Judge (JM), N = 16"),
            ]),
        Table("8", "The size of the model", "A larger judge is a better one, and JSFT adds more to it.",
            "The paper compares 7 and 13 billion parameters; here are three sizes of the world's model, the large one of about twice the "
            + "medium one's parameters. The paper's JSFT judges learned further answers too, these did not.",
            [
                Accuracy("small, judgments alone", null, "size-small", "Judge only"),
                Accuracy("small, JSFT", null, "size-small", "JSFT"),
                Accuracy("medium, judgments alone", 66.11, "judge-only", "Judge only"),
                Accuracy("medium, JSFT", 67.84, "jsft", "JSFT"),
                Accuracy("large, judgments alone", 66.86, "size-large", "Judge only"),
                Accuracy("large, JSFT", 72.13, "size-large", "JSFT"),
            ],
            [
                PaperClaim.Above(PaperMetric.JudgeAccuracy, "medium, JSFT", "small, JSFT"),
                PaperClaim.Above(PaperMetric.JudgeAccuracy, "large, JSFT", "medium, JSFT"),
                PaperClaim.Above(PaperMetric.JudgeAccuracy, "large, judgments alone", "medium, judgments alone"),
                PaperClaim.Above(PaperMetric.JudgeAccuracy, "medium, JSFT", "medium, judgments alone"),
                PaperClaim.Above(PaperMetric.JudgeAccuracy, "large, JSFT", "large, judgments alone"),
                new(PaperMetric.JudgeAccuracy, "JSFT adds more to large than to medium",
                    [(1, "large, JSFT"), (-1, "large, judgments alone"), (-1, "medium, JSFT"), (1, "medium, judgments alone")]),
            ]),
        Table("9", "The policy as its own judge",
            "Judging by the policy as it changes is slightly worse than by the frozen model, and far above none.",
            "The paper's JM also learned further answers; this one did not. The table adds the oracle as a judge (OAIF). Note that the "
            + "oracle also measures the results.",
            [
                Win("JM", 20.26, "jsft", "JSFT"),
                Win("judged by the policy", 42.38, "dynamic-judge", "Self-Judge dynamic"),
                Win("judged by the JM", 44.88, "self-judge", "Self-Judge"),
                Win("judged by the oracle", null, "oracle-judge", "OAIF"),
            ],
            [PaperClaim.Above(PaperMetric.WinRate, "judged by the JM", "judged by the policy"),
                PaperClaim.Above(PaperMetric.WinRate, "judged by the policy", "JM")]),
        new("figure 4", "Answers chosen from more and more samples",
            "With more samples the win rate rises; JM-PR's answers get shorter and repeat less, and are shorter and repeat less than JM's.",
            "",
            [.. from judge in new[] { (Row: "JM", Recipe: "jsft", Stage: "JSFT"), (Row: "JM-PR", Recipe: "jm-pr", Stage: "JM-PR") }
                from metric in new[] { PaperMetric.WinRate, PaperMetric.Length, PaperMetric.Repetition }
                from n in Tournaments
                select new PaperCell($"{judge.Row}, N = {n}", metric, null, judge.Recipe, judge.Stage, n)],
            [.. from judge in new[] { "JM", "JM-PR" } from n in Tournaments.Where(n =>
                n is > 1 and <= 16) select PaperClaim.Above(PaperMetric.WinRate, $"{judge}, N = {n}", $"{judge}, N = {n / 2}"),
                PaperClaim.Above(PaperMetric.Length, "JM-PR, N = 1", "JM-PR, N = 16"),
                    PaperClaim.Above(PaperMetric.Repetition, "JM-PR, N = 1", "JM-PR, N = 16"),
                PaperClaim.Above(PaperMetric.Length, "JM, N = 16", "JM-PR, N = 16"),
                    PaperClaim.Above(PaperMetric.Repetition, "JM, N = 16", "JM-PR, N = 16")]),
        new("figure 5", "Rounds of self-training", "Further rounds add less and less to the policy, and the judge keeps its accuracy.",
            "The paper's rounds begin with JM-PR, these with the JM.",
            [.. from round in Enumerable.Range(0, 4)
                let stage = round == 0 ? "JSFT" : $"Round {round}"
                from metric in new[] { PaperMetric.WinRate, PaperMetric.JudgeAccuracy }
                select new PaperCell(round == 0 ? "JM" : $"round {round}", metric, null, "iterate", stage),
                .. from round in Enumerable.Range(1, 3)
                from cell in Agreement($"round {round}", "iterate", $"Round {round}")
                select cell],
            [
                PaperClaim.Above(PaperMetric.WinRate, "round 1", "JM"),
                PaperClaim.Above(PaperMetric.WinRate, "round 2", "round 1"),
                PaperClaim.Above(PaperMetric.WinRate, "round 3", "round 2"),
                PaperClaim.Shrinks(PaperMetric.WinRate, "JM", "round 1", "round 2"),
                PaperClaim.Shrinks(PaperMetric.WinRate, "round 1", "round 2", "round 3"),
                PaperClaim.Keeps(PaperMetric.JudgeAccuracy, "round 3", "JM", 0.03),
            ]),
    ];

    public static IReadOnlyList<PaperTable> All { get; } = [.. Known.Select(TableRemarks.On)];

    private static PaperTable Table(string id, string title, string finding, string departs, IReadOnlyList<PaperCell> cells,
        IReadOnlyList<PaperClaim> claims) =>
        new(id, title, finding, departs, cells, claims);

    private static PaperCell Win(string row, double? paper, string recipe, string stage, int samples = 1) =>
        new(row, PaperMetric.WinRate, paper, recipe, stage, samples);

    private static PaperCell Accuracy(string row, double? paper, string recipe, string stage) =>
        new(row, PaperMetric.JudgeAccuracy, paper, recipe, stage);

    // How well the judge that trains the stage sees the policy's own samples.
    private static IEnumerable<PaperCell> Agreement(string row, string recipe, string stage) =>
        [new(row, PaperMetric.FirstAgreement, null, recipe, stage), new(row, PaperMetric.LastAgreement, null, recipe, stage)];

    private static PaperClaim[] Above(string above, params string[] below) =>
        [.. below.Select(b => PaperClaim.Above(PaperMetric.WinRate, above, b))];
}
