using SelfJudge.Preferences.Learning;

namespace SelfJudge.Modeling.Learning.Objectives;

/// <summary>
/// GRPO on the responses of one step. All tokens of a response share its advantage over the other responses to the same prompt; no value is
/// predicted. Makes one update, or one per mini-batch.
/// </summary>
/// <param name="Groups">The responses to each prompt.</param>
public sealed record GrpoObjective(IReadOnlyList<IReadOnlyList<RewardedResponse>> Groups, GrpoOptions Options)
    : PolicyGradientObjective
{
    private readonly RewardedResponse[] _responses = [.. Groups.SelectMany(g => g)];

    public override IReadOnlyList<int> Lengths => [.. _responses.Select(r => r.Tokens)];

    public override bool NeedsReference => Options.NeedsReference;

    public override StepReport Step(IPasses passes)
    {
        var rewards = Groups.Where(g => g.Count > 0).Select(g => (IReadOnlyList<double>)[.. g.Select(r => r.Reward)]).ToList();
        double[] advantages = [.. Grpo.Advantages(rewards, Options).SelectMany(a => a)];
        // Before the first update the policy is its own old one, and nothing has to be read for it.
        var old = new float[]?[_responses.Length];
        if (Options.Updates > 1)
            passes.Read(Lengths, (batch, pass) => ReadOld(batch, pass, old));
        var sums = new Sums[_responses.Length];
        double norm = 0;
        var order = Order(_responses.Length, 0);
        var parts = Enumerable.Range(0, _responses.Length).GroupBy(i => (long)i * Options.StepsPerGeneration / _responses.Length)
            .Select(part => part.Select(i => order[i]).Order().ToArray()).ToList();
        for (var iteration = 0; iteration < Options.NumIterations; iteration++)
            foreach (var responses in parts)
                norm = Math.Max(norm, Update(passes, responses, advantages, old, sums));
        var deviations = rewards.Select(Grpo.Deviation).ToList();
        var passedTokens = Options.NumIterations * _responses.Sum(r => (double)r.Response.Length);
        var metrics = new Dictionary<string, double>
        {
            ["reward_std"] = deviations.Average(),
            ["frac_reward_zero_std"] = deviations.Average(d => d == 0 ? 1.0 : 0),
            ["clip_ratio/region_mean"] = sums.Sum(s => s.Clipped) / passedTokens,
        };
        if (NeedsReference)
            metrics["objective/kl"] = sums.Average(s => s.Kl) / Options.NumIterations;
        var passed = (Options.Updates > 1 ? 1 : 0) + Options.NumIterations;
        return new StepReport(sums.Sum(s => s.Loss) / (parts.Count * Options.NumIterations), norm,
            passed * _responses.Sum(r => (long)r.Tokens), metrics);
    }

    private void ReadOld(int[] batch, BatchPass pass, float[]?[] old)
    {
        var responses = BatchOf(batch);
        pass.Temperature = Temperature;
        pass.Forward(responses);
        var logProbs = pass.LogProbs(responses.Rows, responses.Targets);
        var at = 0;
        foreach (var i in batch)
            old[i] = logProbs[at..(at += _responses[i].Response.Length)];
    }

    private double Update(IPasses passes, int[] part, double[] advantages, float[]?[] old, Sums[] sums)
    {
        var tokens = part.Sum(i => _responses[i].Response.Length);
        double Weight(int i) => Grpo.Weight(Options.LossType, _responses[i].Response.Length, part.Length, tokens);
        void Learn(int[] batch, BatchPass pass) => Pass([.. batch.Select(i => part[i])], pass, Weight, advantages, old, sums);
        return passes.Update([.. part.Select(i => _responses[i].Tokens)], Learn, () => part.Sum(i => sums[i].Loss));
    }

    private void Pass(int[] batch, BatchPass pass, Func<int, double> weightOf, double[] advantages, float[]?[] old, Sums[] sums)
    {
        var responses = BatchOf(batch);
        pass.Temperature = Temperature;
        var reference = NeedsReference ? pass.Reference(responses) : null;
        pass.Forward(responses);
        var logProbs = pass.LogProbs(responses.Rows, responses.Targets);
        var byLogProb = new float[logProbs.Length];
        var at = 0;
        foreach (var i in batch)
        {
            var weight = weightOf(i);
            for (var t = 0; t < _responses[i].Response.Length; t++, at++)
            {
                var token = Grpo.Token(logProbs[at], old[i]?[t] ?? logProbs[at], reference?[at] ?? 0, advantages[i], Options);
                byLogProb[at] = (float)(weight * token.ByLogProb);
                var kl = reference is null ? 0 : logProbs[at] - (double)reference[at];
                sums[i] += new Sums(weight * token.Loss, token.IsClipped ? 1 : 0, kl);
            }
        }
        pass.Backward(responses.Rows, responses.Targets, byLogProb);
    }

    private ResponseBatch BatchOf(int[] batch) => new([.. batch.Select(i => (_responses[i].Prompt, _responses[i].Response))]);

    /// <summary>Sums over a response's tokens and all updates so far; the loss as weighed.</summary>
    private readonly record struct Sums(double Loss, double Clipped, double Kl)
    {
        public static Sums operator +(Sums a, Sums b) => new(a.Loss + b.Loss, a.Clipped + b.Clipped, a.Kl + b.Kl);
    }
}
