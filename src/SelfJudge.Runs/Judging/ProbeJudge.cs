using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Probes;
using SelfJudge.Preferences.Sampling;

namespace SelfJudge.Runs.Judging;

/// <summary>A probe with its reader.</summary>
internal sealed class ProbeJudge(ProbeReader reader, Probe probe) : PointwiseJudge
{
    /// <exception cref="ArgumentException">The probe was fitted on another model.</exception>
    public override async Task<IReadOnlyList<Grade>> Grade(Candidates candidates, Cohort? cohort, CancellationToken cancellation)
    {
        var (config, adapter, _) = reader.Host.DescriptionOf(reader.Model);
        Feature[] features = [.. probe.Heads.SelectMany(head => head.Features).Distinct()];
        if (probe.Reader is not null && probe.Reader != reader.Hash || features.Except(reader.Features).Any()
            || probe.Heads.SelectMany(head => head.Weights).Any(weights => weights.Length != config.HiddenSize))
            throw new ArgumentException(OtherReader(probe));
        // The adapter is off while a probe reads, so the log-probabilities would not be those of a model that has one.
        var sampled = candidates.Texts.Select((_, i) => adapter is null && candidates.Ids is { } ids ? reader.Encode(ids, i, features)
            : null).ToList();
        var states = await reader.Read([.. candidates.Texts.Select((text, i) =>
            sampled[i] ?? reader.Encode(candidates.Prompt, text, features, probe.Likelihood > 0))], cohort, cancellation);
        return [.. states.Select((own, i) => probe.GradeOf(candidates.Prompt[^1].Content, candidates.Texts[i], own) with
        {
            LogProb = sampled[i] is null ? null : own.LogProb,
        })];
    }

    public static string OtherReader(Probe probe) => "the probe was fitted on the hidden states of another model, which was in "
        + $"{probe.ReaderPath ?? "memory only"}: name a copy of that model with --reader";
}
