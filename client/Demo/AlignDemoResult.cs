using System.Text.Json.Serialization;
using SelfJudge.Answering.Benchmarks;
using SelfJudge.Client.Demo.Exercises;
using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Statistics;

namespace SelfJudge.Client.Demo;

/// <summary>What <c>demo --model --align</c> came to: its <c>figures.json</c>.</summary>
/// <param name="Labels">The checks' verdicts that the control learned from. Self-Judge had the same ones.</param>
/// <param name="Handover">What the run chose, before the checks measured it.</param>
/// <param name="ExamplePrompts">The prompts of the rows' examples.</param>
internal sealed record AlignDemoResult(string Model, bool IsQuick, int Prompts, int Labels, double TrainingSeconds, HandoverResult Handover,
    IReadOnlyList<AlignDemoRow> Rows, IReadOnlyList<string> ExamplePrompts)
{
    /// <summary>Null if Self-Judge was skipped.</summary>
    [JsonIgnore]
    public AlignDemoRow? SelfJudged => Rows.FirstOrDefault(r => r.Model == AlignDemoPlan.SelfJudging);

    /// <summary>Self-Judge's model if the run chose it and the checks do not find it below the control; else the control.</summary>
    [JsonIgnore]
    public AlignDemoRow Chosen => SelfJudged is { Gain.Mean: >= 0 } last && Handover.Model == last.Model ? last
        : Rows.Single(r => r.Model == AlignDemoPlan.Control);
}

/// <summary>One model on the held-out prompts. Shares are those of faultless answers, and gains are paired by prompt.</summary>
internal sealed record AlignDemoRow
{
    public required string Model { get; init; }
    public required string Folder { get; init; }

    /// <summary>The share for a single sampled answer.</summary>
    public required double Single { get; init; }

    /// <summary>Over one answer of the control.</summary>
    public required Estimate Gain { get; init; }
    public required double Echoes { get; init; }

    /// <summary>Null for a model that was not taught to judge.</summary>
    public required TournamentFigures? Tournament { get; init; }

    /// <summary>In nats per token of ordinary text, since the start.</summary>
    public required Estimate TextLossChange { get; init; }
    public required InstructionScore? Ifeval { get; init; }
    public required IReadOnlyList<string> Examples { get; init; }
}

/// <summary>The best of four samples by the model's own judge.</summary>
/// <param name="OverControl">Its gain over one answer of the control.</param>
/// <param name="OverShortest">Its gain over the shortest of the same four.</param>
internal sealed record TournamentFigures(double Best, Estimate OverControl, Estimate OverShortest, SampleAccuracy? Accuracy);
