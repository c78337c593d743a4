using SelfJudge.Modeling.Decoders;
using SelfJudge.Preferences.Learning;

namespace SelfJudge.Modeling.Learning.Objectives;

/// <summary>Cross-entropy on the learned parts of the examples (stage 1 of the method).</summary>
public sealed record SupervisedObjective(IReadOnlyList<SupervisedExample> Examples, PartWeights Weights) : Objective
{
    private static readonly TokenPart[] Parts = Enum.GetValues<TokenPart>();

    public override IReadOnlyList<int> Lengths => [.. Examples.Select(e => e.Tokens.Length)];

    /// <summary>Whether examples are packed two by two, counted from the last. That keeps the two orders of a judged pair in one batch,
    /// where they can share their beginning.</summary>
    public bool InTwos { get; init; }

    public override StepReport Step(IPasses passes)
    {
        var counts = PartWeights.Count(Examples);
        var tokenWeights = Weights.TokenWeights(counts);
        var sums = Examples.Select(_ => new double[Parts.Length]).ToArray(); // Σ log p by example and part
        double Sum(TokenPart part) => sums.Sum(s => s[(int)part]);
        double Loss() => -Parts.Sum(p => Sum(p) * tokenWeights[(int)p]);
        int[][] items = [.. Enumerable.Range(0, Examples.Count).Reverse().Chunk(InTwos ? 2 : 1).Reverse()];
        var norm = passes.Update([.. items.Select(item => item.Sum(i => Examples[i].Tokens.Length))],
            (batch, pass) => Pass([.. batch.SelectMany(i => items[i])], pass, tokenWeights, sums), Loss);
        var metrics = Parts.Where(p => tokenWeights[(int)p] > 0)
            .ToDictionary(p => $"loss/{PartWeights.NameOf(p)}", p => -Sum(p) / counts[(int)p]);
        return new StepReport(Loss(), norm, Examples.Sum(e => e.Tokens.Length), metrics);
    }

    // The loss is linear in the log-probabilities: its slopes are known before they are, and logits are made once.
    private void Pass(int[] batch, BatchPass pass, double[] tokenWeights, double[][] sums)
    {
        var (packed, rowsOf) = PackedBatch.WithRows([.. batch.Select(i => (ReadOnlyMemory<int>)Examples[i].Tokens)], pass.SharesPrefixes);
        var rows = new List<int>();
        var targets = new List<int>();
        var learned = new List<(int Example, TokenPart Part)>();
        foreach (var (at, i) in batch.Index())
            for (var t = 1; t < Examples[i].Tokens.Length; t++)
                if (Examples[i].Parts[t] is var part && tokenWeights[(int)part] > 0)
                {
                    rows.Add(rowsOf[at][t - 1]);
                    targets.Add(Examples[i].Tokens[t]);
                    learned.Add((i, part));
                }
        pass.Forward(packed);
        var logProbs = pass.Backward([.. rows], [.. targets], [.. learned.Select(l => (float)-tokenWeights[(int)l.Part])]);
        foreach (var (logProb, (example, part)) in logProbs.Zip(learned))
            sums[example][(int)part] += logProb;
    }
}
