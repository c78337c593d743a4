using SelfJudge.Modeling.Hosting;
using SelfJudge.Modeling.Learning;
using SelfJudge.Modeling.Tokenizers;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Logs;
using SelfJudge.Runs.Models;

namespace SelfJudge.Runs.Judging;

/// <summary>A judge measured on held-out pairs.</summary>
/// <param name="Figures">The figures, by the names under which they are logged.</param>
/// <param name="Correct">For each pair: 1 if the judge prefers the better response, 0 if it prefers the other, and one half if
/// neither.</param>
internal sealed record MeasuredJudge(IReadOnlyDictionary<string, double> Figures, IReadOnlyList<double> Correct);

/// <summary>Figures of a judge by the names under which they are logged.</summary>
internal static class JudgeMetrics
{
    /// <summary>The prefix of the figures for single principles. The principle's name follows it.</summary>
    public const string AccuracyOf = "judge/accuracy/";

    /// <summary>The names of the figures that <see cref="Context"/> gives.</summary>
    public const string Pairs = "judge/pairs", LengthBaseline = "judge/length_baseline";

    private const string Judging = "judging held-out pairs";

    /// <summary>Accuracy on pairs whose better response is known (an exact tie counts one half), and the judge's health.</summary>
    public static async Task<MeasuredJudge> Measure(IModelHost host, string model, IReadOnlyList<PreferenceExample> pairs,
        IReadOnlyList<JudgeTemplate> templates, PhaseMeter phase) =>
        Of(await phase.InBatches(Judging, pairs, batch => HostJudge.Verdicts(host, model,
            [.. batch.Select(p => new PairToJudge(p.Prompt, p.Chosen, p.Rejected))], templates, null, CancellationToken.None)));

    /// <summary>Measures an external judge in the same way. An answer that names neither response also counts one half.</summary>
    public static async Task<MeasuredJudge> Measure(IJudge judge, IReadOnlyList<PreferenceExample> pairs) =>
        Of([.. (await Task.WhenAll(pairs.Select(p =>
            judge.Compare(new Candidates(p.Prompt, [p.Chosen, p.Rejected]), [(0, 1)], null, CancellationToken.None))))
            .Select(j => j.Verdicts[0])]);

    private static MeasuredJudge Of(IReadOnlyList<Verdict> verdicts)
    {
        var correct = verdicts.Select(v => v.Winner switch { 1 => 1.0, 2 => 0.0, _ => 0.5 }).ToList();
        return new MeasuredJudge(new Dictionary<string, double>(Health(verdicts)) { ["judge/accuracy"] = correct.Average() }, correct);
    }

    /// <summary>Accuracy of a reward model on pairs whose better response is known (an exact tie counts one half). It sees one response at
    /// a time and has no order to be biased by.</summary>
    public static async Task<MeasuredJudge> MeasureRewards(IModelHost host, string model, IReadOnlyList<PreferenceExample> pairs,
        PhaseMeter phase)
    {
        var encoder = host.EncoderOf(model);
        var rewards = await phase.InBatches<PreferenceExample, double>(Judging, pairs, async batch =>
            await HostCalls.WithBackOff(host.Time, () => host.RewardsAsync(model, Responses(encoder, batch), null, default), default));
        var margins = rewards.Chunk(2).Select(r => r[0] - r[1]).ToList();
        var correct = margins.Select(m => m > 0 ? 1.0 : m < 0 ? 0.0 : 0.5).ToList();
        return new MeasuredJudge(new Dictionary<string, double>
        {
            ["judge/accuracy"] = correct.Average(),
            ["judge/swap_consistency"] = 1,
            ["judge/position_bias"] = 0,
            ["judge/tie_rate"] = margins.Average(m => m == 0 ? 1.0 : 0.0),
            ["judge/ab_mass"] = 1,
        }, correct);
    }

    /// <summary>The accuracy of each principle's templates on that principle's own pairs. Principles without pairs are left out.</summary>
    /// <param name="pairsFor">The pairs of a principle.</param>
    public static async Task<IReadOnlyDictionary<string, double>> MeasureByPrinciple(IModelHost host, string model,
        Func<string, IReadOnlyList<PreferenceExample>> pairsFor, IReadOnlyList<JudgeTemplate> templates, PhaseMeter phase)
    {
        var figures = new Dictionary<string, double>();
        foreach (var principle in templates.Where(t => t.Principle is not null).GroupBy(t => t.Principle!))
            if (pairsFor(principle.Key) is { Count: > 0 } pairs)
                figures[AccuracyOf + principle.Key] = (await Measure(host, model, pairs, [.. principle], phase)).Figures["judge/accuracy"];
        return figures;
    }

    /// <summary>What an accuracy on some pairs is read against: their number, and the accuracy of choosing the longer response.</summary>
    public static IReadOnlyDictionary<string, double> Context(IReadOnlyList<PreferenceExample> pairs) => new Dictionary<string, double>
    {
        [Pairs] = pairs.Count,
        [LengthBaseline] = pairs.Average(p =>
            (1 + Math.Sign(p.Chosen.EnumerateRunes().Count() - p.Rejected.EnumerateRunes().Count())) / 2.0),
    };

    public static IReadOnlyDictionary<string, double> Health(IEnumerable<Verdict> verdicts)
    {
        var health = JudgeHealth.Of(verdicts);
        return new Dictionary<string, double>
        {
            ["judge/swap_consistency"] = health.SwapConsistency,
            ["judge/position_bias"] = health.PositionBias,
            ["judge/tie_rate"] = health.TieRate,
            ["judge/ab_mass"] = health.JudgeMass,
        };
    }

    /// <summary>The chosen and then the rejected response of each pair.</summary>
    public static List<ResponseSequence> Responses(PromptEncoder encoder, IEnumerable<PreferenceExample> pairs) =>
        [.. pairs.Select(p => ExampleBuilder.Pair(encoder, p))
            .SelectMany(p => new[] { new ResponseSequence(p.Prompt, p.Chosen), new ResponseSequence(p.Prompt, p.Rejected) })];
}
