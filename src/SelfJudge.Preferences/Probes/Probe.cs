using System.Text.Json;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Serialization;
using SelfJudge.Preferences.Statistics;

namespace SelfJudge.Preferences.Probes;

/// <summary>The part of a probe that is learned from labels.</summary>
/// <param name="Head">The difference of its scores for two answers is the log-odds that the first is preferred.</param>
/// <param name="Spread">The standard deviation of its scores among answers to one prompt.</param>
/// <param name="Accuracy">On the labelled pairs, each judged by a fit that has not seen its prompt.</param>
internal sealed record PreferenceHead(ProbeHead Head, double Spread, int Pairs, double Accuracy);

/// <summary>The part of a probe that needs no labels.</summary>
/// <param name="Head">It gives answers to other prompts 0 on average. Its unit is the spread among samples of one prompt.</param>
/// <param name="LikelihoodSpread">The spread of the log-probability per token among samples of one prompt.</param>
internal sealed record RelevanceHead(ProbeHead Head, double LikelihoodSpread)
{
    /// <summary>The answers on which the spreads of all heads are measured.</summary>
    public ReaderSample[] Samples { get; init; } = [];
}

internal sealed record ReaderSample(string Prompt, string Answer);

/// <summary>A judge that consists of linear heads on the hidden states of a frozen model, its reader.</summary>
internal sealed record Probe
{
    public const double UsualRelevance = 0.8;

    // Labels that teach nothing give a head near zero. Relevance then decides.
    private const double LeastSpread = 0.2;

    // In spreads. An echo looks relevant and a loop is likely, so no head can be relied on to reject them.
    private const double DegeneratePenalty = 12;

    // Different words of an answer that its prompt lacks. More earn nothing, so length as such does not win.
    private const int EnoughWords = 24;

    private static readonly JsonSerializerOptions Json = new(JsonStyle.Strict)
    {
        Converters = { new System.Text.Json.Serialization.JsonStringEnumConverter(JsonNamingPolicy.SnakeCaseLower, false) },
    };

    /// <summary>Changes when stored heads would mean something else, for example after another question.</summary>
    public int Format { get; init; } = 1;

    /// <summary>The hash of the reader's weights; null if they were never in a file.</summary>
    public string? Reader { get; init; }

    /// <summary>Where the reader was when the probe was fitted.</summary>
    public string? ReaderPath { get; init; }

    public double RelevanceWeight { get; init; } = UsualRelevance;

    /// <summary>Null stands for 0 with labels, and for the usual weight of relevance without.</summary>
    public double? LikelihoodWeight { get; init; }

    /// <summary>Null without labels.</summary>
    public PreferenceHead? Preference { get; init; }

    /// <summary>Null until it is fitted.</summary>
    public RelevanceHead? Relevance { get; init; }

    internal double Likelihood => Relevance is null ? 0 : LikelihoodWeight ?? (Preference is null ? UsualRelevance : 0);

    internal IEnumerable<ProbeHead> Heads => new[] { Preference?.Head, Relevance?.Head }.OfType<ProbeHead>();

    /// <exception cref="JsonException">The text is no probe.</exception>
    public static Probe FromJson(string json)
    {
        var probe = JsonSerializer.Deserialize<Probe>(json, Json) ?? throw new JsonException("it is null");
        if (probe.Format != 1)
            throw new JsonException($"its format is {probe.Format}, and this version reads format 1");
        return probe.Heads.All(head => head.Weights.Length == head.Features.Length && Array.TrueForAll(head.Weights, w => w is not null))
            ? probe : throw new JsonException("a head needs one list of weights for each feature");
    }

    public string ToJson() => JsonSerializer.Serialize(this, Json);

    /// <summary>Its accuracy on the labelled pairs, each judged by a fit without it; null without labels.</summary>
    public (Estimate Accuracy, int Pairs)? Agreement() =>
        Preference is { } learned ? (Estimate.OfShare(learned.Accuracy, learned.Pairs), learned.Pairs) : null;

    public Grade GradeOf(string prompt, string answer, AnswerStates states)
    {
        var relevance = Relevance?.Head.Score(states);
        var unlabelled = RelevanceWeight * (relevance ?? 0) + Likelihood * states.LogProbPerToken / (Relevance?.LikelihoodSpread ?? 1);
        if (RelevanceWeight > 0 && IsDegenerate(prompt, answer))
            unlabelled = Math.Min(0, unlabelled) - DegeneratePenalty;
        var score = Preference is { } learned ? learned.Head.Score(states) + Math.Max(LeastSpread, learned.Spread) * unlabelled
            : unlabelled - RelevanceWeight * LackOfContent(prompt, answer);
        return new Grade([score]) { Relevance = relevance };
    }

    // In spreads. Relevance is a mean over tokens, so a short restatement of the question has the most. Labels may ask for brevity.
    private static double LackOfContent(string prompt, string answer) =>
        4 * Math.Log((1.0 + EnoughWords) / (1 + Degeneration.Words(answer).Except(Degeneration.Words(prompt)).Take(EnoughWords).Count()));

    private static bool IsDegenerate(string prompt, string answer) => string.IsNullOrWhiteSpace(answer) || Degeneration.Loops(answer)
        || Degeneration.Echoes(prompt, answer) || Degeneration.Words(answer).SequenceEqual(Degeneration.Words(prompt));
}
