using System.Runtime.CompilerServices;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Losses;
using SelfJudge.Preferences.Randomness;
using SelfJudge.Preferences.Settings;

namespace SelfJudge.Preferences.Tournaments;

/// <summary>
/// The preference that RSO makes of a prompt's samples (appendix A): a judge scores each against one of them, statistical
/// rejection sampling accepts at most one, and it is preferred to one that was not accepted, drawn at random. A sample's reward is
/// its log-odds against the baseline (Liu et al. 2023), whatever mass the judge puts on other tokens. One without a verdict takes no part.
/// </summary>
/// <param name="Scores">The probability that each sample is better than the baseline; one half for the baseline itself.</param>
/// <param name="Verdicts">The verdicts of all samples but the baseline, in order.</param>
/// <param name="OrdersAgree">Whether the judge said the same in both orders of the accepted one and of the rejected one, each against the
/// baseline.</param>
public sealed record RejectionSelection(int Accepted, int Rejected, IReadOnlyList<double> Scores, IReadOnlyList<Verdict> Verdicts,
    bool OrdersAgree)
{
    // A judge that answers with a letter is certain, and infinite rewards cannot be compared.
    private const double SurestLogOdds = 30;

    /// <summary>False if no verdict distinguishes any sample from the baseline, so there is nothing to learn.</summary>
    public bool IsPreference { get; init; } = true;

    /// <summary>The sample that the others are compared with.</summary>
    public static int Baseline(int samples, ulong seed) => CounterRandom.Permutation(samples, Seeds.Derive(seed, "baseline"))[0];

    [Obsolete("Kept for compiled programs. Use the overload with revision."), OverloadResolutionPriority(-1)]
    public static RejectionSelection Of(IReadOnlyList<string> samples, int baseline, IReadOnlyList<Verdict> verdicts, double beta,
        ulong seed) => Of(samples, baseline, verdicts, beta, seed, Revisions.First);

    /// <param name="verdicts">The verdict of each other sample against the baseline, in order.</param>
    public static RejectionSelection Of(IReadOnlyList<string> samples, int baseline, IReadOnlyList<Verdict> verdicts, double beta,
        ulong seed, int revision = Revisions.Latest)
    {
        var byLikelihood = !new RevisionRules(revision).AcceptsByLogOdds;
        var candidates = Enumerable.Range(0, samples.Count).Where(i => i != baseline).ToList();
        // A sample identical to the baseline is level with it, unjudged.
        var (scores, logOdds) = (Enumerable.Repeat(0.5, samples.Count).ToArray(), new double[samples.Count]);
        var read = Enumerable.Range(0, samples.Count).ToList();
        foreach (var (i, verdict) in candidates.Zip(verdicts).Where(c => samples[c.First] != samples[baseline]))
            if (!byLikelihood && double.IsNaN(verdict.LogOdds))
                read.Remove(i);
            else
            {
                logOdds[i] = Math.Clamp(verdict.LogOdds, -SurestLogOdds, SurestLogOdds) + verdict.Prior;
                scores[i] = verdict.Prior != 0 ? Logistic.Sigmoid(verdict.LogOdds + verdict.Prior)
                    : verdict.ScoreFirst / (byLikelihood ? 1 : verdict.ScoreFirst + verdict.ScoreSecond);
            }
        // The first revision took raw likelihoods for rewards.
        var rewards = read.ConvertAll(i => byLikelihood ? scores[i] : logOdds[i]);
        var accepted = read[StatisticalRejection.Accept(rewards, beta, 1, Seeds.Derive(seed, "accept"))[0]];
        var others = Enumerable.Range(0, samples.Count).Where(i => i != accepted && (read.Count == 1 || read.Contains(i))).ToList();
        var rejected = others[CounterRandom.Permutation(others.Count, Seeds.Derive(seed, "reject"))[0]];
        bool Agree(int sample) => sample == baseline || verdicts[candidates.IndexOf(sample)].OrdersAgree;
        return new RejectionSelection(accepted, rejected, scores, verdicts, Agree(accepted) && Agree(rejected))
        {
            IsPreference = byLikelihood || rewards.Exists(r => r != 0),
        };
    }
}
