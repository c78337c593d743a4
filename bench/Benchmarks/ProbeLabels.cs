using System.Diagnostics;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Probes;
using SelfJudge.Preferences.Randomness;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Judging;

namespace SelfJudge.Bench.Benchmarks;

/// <summary>How often a probe is right on pairs that it has not seen, by the number of its labels.</summary>
internal static class ProbeLabels
{
    public const string Name = "probe";

    private const int Splits = 25, Tested = 500, MaxLength = 128;

    public static async Task<IReadOnlyList<Figure>> Measure(string model, string file)
    {
        var clock = Stopwatch.StartNew();
        using var host = new ModelHost(new ModelHostOptions { Name = Name });
        await host.LoadAsync(Name, new ModelSource(model, null, null, DialogueTemplate.Auto, MaxLength), CancellationToken.None);
        var reader = new ProbeReader(host, Name);
        var pairs = new List<StateDifference>();
        foreach (var some in PreferenceFiles.ReadPairs(file, 1).Chunk(64))
            pairs.AddRange((await reader.ReadPairs(some)).Select(pair => pair.Difference));
        List<Figure> figures = pairs.Count < 2 * Tested ? [] :
        [
            new($"right on the last {Tested}, from {pairs.Count - Tested} pairs", Accuracy(pairs, pairs.Count - Tested), "%"),
            new("reading and fitting", clock.Elapsed.TotalSeconds, "s"),
        ];
        int[] counts = [10, 25, 100, 200];
        return [.. figures, .. counts.Where(count => count < pairs.Count).Select(count => new Figure(
            $"right from {count} pairs, mean of {Splits} splits", Enumerable.Range(0, Splits).Average(split =>
                Accuracy([.. CounterRandom.Permutation(pairs.Count, (ulong)split).Select(i => pairs[i])], count)), "%"))];

        double Accuracy(List<StateDifference> ordered, int learned)
        {
            var head = ProbeFit.Of(reader.Features, ordered[..learned])!.Head;
            return ordered[learned..].Average(pair =>
                50.0 * (1 + Math.Sign(head.Score(new AnswerStates(reader.Features.Zip(pair.Values).ToDictionary(), null, 0)))));
        }
    }
}
