using SelfJudge.Preferences.Losses;

namespace SelfJudge.Modeling.Learning.Objectives;

/// <summary>A preference loss, the mean over the pairs (stage 2 of the method).</summary>
public sealed record PreferenceObjective(IReadOnlyList<PreferencePair> Pairs, PreferenceLoss Loss) : Objective
{
    /// <summary>The pair count of the whole step, which the loss averages over. In a shard, <see cref="Pairs"/> has fewer.</summary>
    public int StepPairs { get; init; } = Pairs.Count;

    /// <summary>The gradient, if it was already computed in shards. The step then only makes the update.</summary>
    public ShardGradient? Gathered { get; init; }

    public override IReadOnlyList<int> Lengths => Gathered is null ? [.. Pairs.Select(p => p.Tokens)] : [];

    public override IEnumerable<int> Sequences => Pairs.SelectMany(p => p.Sequences);

    public override bool NeedsReference => Loss.NeedsReference;

    public override StepReport Step(IPasses passes)
    {
        if (Gathered is { } gathered)
            return Report(gathered.LogProbs, 0, passes.Update(gathered.Parts, MeanLoss(gathered.LogProbs, 0)));
        var mismatched = Loss.NeedsBaseline ? KlBaseline.Mismatched(Pairs) : [];
        var baseline = Loss.NeedsBaseline ? KlBaseline.Of(mismatched, passes) : 0;
        var logProbs = new PairLogProbs[Pairs.Count];
        var norm = passes.Update(Lengths, (batch, pass) => Pass(batch, pass, baseline, logProbs), () => MeanLoss(logProbs, baseline));
        var report = Report(logProbs, baseline, norm);
        return report with { Tokens = report.Tokens + mismatched.Sum(m => (long)m.Prompt.Length + m.Response.Length) };
    }

    /// <summary>What these pairs add to the gradient of their step.</summary>
    internal ShardGradient Gradient(WorkerPasses passes)
    {
        if (Loss.NeedsBaseline)
            throw new InvalidOperationException("the loss compares each pair with others of its step, which has no shards therefore");
        var logProbs = new PairLogProbs[Pairs.Count];
        passes.ForEachBatch(Lengths, takesGradients: true, (batch, pass) => Pass(batch, pass, 0, logProbs));
        passes.Sum();
        return new ShardGradient(logProbs, passes.Gradient.ToBytes());
    }

    private void Pass(int[] batch, BatchPass pass, double baseline, PairLogProbs[] logProbs)
    {
        var pairs = Array.ConvertAll(batch, i => Pairs[i]);
        var responses = new ResponseBatch([.. pairs.SelectMany(p => new[] { (p.Prompt, p.Chosen), (p.Prompt, p.Rejected) })],
            pass.SharesPrefixes);
        var reference = NeedsReference ? Known(pairs) ?? responses.Sums(pass.Reference(responses)) : new double[responses.Sequences];
        pass.Forward(responses);
        // The loss's slope needs the sums first.
        var policy = responses.Sums(pass.LogProbs(responses.Rows, responses.Targets));
        var slopes = new double[responses.Sequences];
        for (var i = 0; i < pairs.Length; i++)
        {
            var (chosen, rejected) = (2 * i, 2 * i + 1);
            logProbs[batch[i]] = new PairLogProbs(
                policy[chosen], policy[rejected], reference[chosen], reference[rejected], pairs[i].Chosen.Length, pairs[i].Rejected.Length);
            var loss = pairs[i].LossOf(Loss, logProbs[batch[i]], baseline);
            (slopes[chosen], slopes[rejected]) = (loss.ByChosen / StepPairs, loss.ByRejected / StepPairs);
        }
        pass.Backward(responses.Rows, responses.Targets, responses.Spread(slopes));
    }

    private static double[]? Known(PreferencePair[] pairs)
    {
        double[] known = [.. pairs.SelectMany(p => new[] { p.ReferenceChosen, p.ReferenceRejected }).OfType<double>()];
        return known.Length == 2 * pairs.Length ? known : null;
    }

    private double MeanLoss(IReadOnlyList<PairLogProbs> logProbs, double baseline) =>
        Pairs.Zip(logProbs, (pair, p) => pair.LossOf(Loss, p, baseline).Loss).Average();

    private StepReport Report(IReadOnlyList<PairLogProbs> logProbs, double baseline, double norm)
    {
        var losses = Pairs.Zip(logProbs, (pair, p) => pair.LossOf(Loss, p, baseline)).ToList();
        var metrics = new Dictionary<string, double>
        {
            ["rewards/chosen"] = losses.Average(l => l.ChosenReward),
            ["rewards/rejected"] = losses.Average(l => l.RejectedReward),
            ["rewards/accuracies"] = losses.Average(l => l.Margin > 0 ? 1.0 : 0.0),
            ["rewards/margins"] = losses.Average(l => l.Margin),
            ["logps/chosen"] = logProbs.Average(p => p.PolicyChosen),
            ["logps/rejected"] = logProbs.Average(p => p.PolicyRejected),
        };
        if (NeedsReference)
        {
            // The mean of log π − log π_ref over sampled responses estimates their KL divergence where they are on-policy.
            metrics["objective/kl"] = logProbs.Average(p =>
                (p.PolicyChosen - p.ReferenceChosen + p.PolicyRejected - p.ReferenceRejected) / 2);
            metrics["ref_logps/margins"] = logProbs.Average(p => p.ReferenceChosen - p.ReferenceRejected);
        }
        if (Loss.NeedsBaseline)
            metrics["kl"] = baseline;
        if (Loss.HasNll)
            metrics["nll_loss"] = logProbs.Average(p => p.ChosenNll);
        return new StepReport(losses.Average(l => l.Loss), norm, Pairs.Sum(p => (long)p.Tokens), metrics);
    }
}
