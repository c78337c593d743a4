using SelfJudge.Modeling.Hosting;
using SelfJudge.Modeling.Learning;

namespace SelfJudge.Runs.Stages;

/// <summary>How far the log-probabilities with which a host samples in eight bits lie from those with which it trains.</summary>
internal static class SamplerGap
{
    /// <summary>The difference of an answer's summed log-probabilities, in nats for each of its tokens.</summary>
    public const string Name = "sampling/logp_difference";

    // Each costs a forward pass.
    private const int Measured = 4;

    /// <summary>Call it before the step is queued, while the policy has the weights that sampled.</summary>
    public static async Task<KeyValuePair<string, double>[]> Measure(IModelHost host, string policy, long version, TripletStep step)
    {
        if (!host.SamplesInEightBits)
            return [];
        var samples = step.Fresh.Select(t => (t.PromptIds, Completion: t.Chosen))
            .Concat(step.Batches.SelectMany(b => b.Rewarded).Select(r => (r.PromptIds, r.Completion)))
            .Where(s => s.Completion.PolicyVersion == version && s.Completion.LogProbs.Length > 0).Take(Measured).ToList();
        if (samples.Count == 0)
            return [];
        var exact = await host.LogProbsAsync(policy, samples.ConvertAll(s => new ResponseSequence(s.PromptIds, s.Completion.Ids)), default);
        var differences = samples.Zip(exact, (s, logProb) => Math.Abs(logProb - s.Completion.LogProbs.Sum(p => (double)p)));
        return [new(Name, differences.Sum() / samples.Sum(s => s.Completion.Ids.Length))];
    }
}
