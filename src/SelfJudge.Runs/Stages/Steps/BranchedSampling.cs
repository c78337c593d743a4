using SelfJudge.Modeling.Sampling;
using SelfJudge.Preferences.Randomness;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Runs.Stages.Steps;

namespace SelfJudge.Runs.Stages;

/// <summary>
/// Samples that share a beginning. Two independent samples differ in nearly every token, which drowns the few tokens that decide a match.
/// A shared beginning cancels out of a preference loss, so only the endings compete.
/// </summary>
internal static class BranchedSampling
{
    /// <summary>Samples the first seed whole, and continues it with the others from a place that the first seed draws.</summary>
    /// <remarks>After a greedy first sample, each of the others is a <see cref="Detour"/> at its own place.</remarks>
    /// <param name="share">The place lies within this share of the first sample; with 0 all are sampled independently.</param>
    /// <param name="sample">Asks the model host.</param>
    /// <param name="trunk">The first seed's sample, if it has been drawn already.</param>
    public static async Task<SampledSequence[]> Sample(SamplePrompt asked, double share, Cohort? cohort,
        Func<SamplePrompt, Cohort?, Task<SampledSequence[]>> sample, SampledSequence? trunk = null)
    {
        if (share == 0 || asked.Seeds.Count == 1)
            return await sample(asked, cohort);
        trunk ??= (await sample(asked with { Seeds = [asked.Seeds[0]] }, cohort))[0];
        // The last token is never shared, so every branch has something to draw.
        var reach = Math.Max(1, (int)(share * trunk.Ids.Length));
        var random = new CounterRandom(Seeds.Derive(trunk.Seed, "branch"));
        var detours = asked.Options.GreedyFirst ? Detour.Places(trunk.LogProbs[..reach], asked.Seeds.Count - 1, random)
            : null;
        var cut = detours?.Min() ?? random.Below(reach);
        var continued = asked with
        {
            Prompt = [.. asked.Prompt, .. trunk.Ids[..cut]],
            Seeds = [.. asked.Seeds.Skip(1)],
            Options = asked.Options with { MaxNewTokens = asked.Options.MaxNewTokens - cut, GreedyFirst = false },
            ChooserOf = detours is null ? null : i => new Detour(trunk.Ids[cut..(detours[i] + 1)], asked.Options),
        };
        return [trunk, .. (await sample(continued, cohort?.For("branches"))).Select(branch => branch with
        {
            Ids = [.. trunk.Ids[..cut], .. branch.Ids],
            LogProbs = [.. trunk.LogProbs[..cut], .. branch.LogProbs],
            PolicyVersion = Math.Min(trunk.PolicyVersion, branch.PolicyVersion),
        })];
    }
}
