using System.Text.Json;
using System.Text.Json.Serialization;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Serialization;
using SelfJudge.Preferences.Statistics;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Preferences.Probes;

/// <summary>The part of a probe that is learned from labels.</summary>
/// <param name="Head">The difference of its scores for two answers is the log-odds that the first is preferred.</param>
/// <param name="Spread">The standard deviation of its scores among answers to one prompt.</param>
/// <param name="Accuracy">On the labelled pairs, each judged by a fit that has not seen its prompt.</param>
internal sealed record PreferenceHead(ProbeHead Head, double Spread, int Pairs, double Accuracy)
{
    /// <summary>This head's own accuracy, where <see cref="Accuracy"/> is the whole probe's.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? AccuracyAlone { get; init; }
}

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
internal sealed record Probe : IJudgeWeights
{
    JudgeForm IJudgeWeights.Form => JudgeForm.Probe;

    public const double UsualRelevance = 0.8;

    // Labels that teach nothing give a head near zero. Relevance then decides.
    private const double LeastSpread = 0.2;

    // In spreads. An echo looks relevant and a loop is likely, so no head can be relied on to reject them.
    private const double DegeneratePenalty = 12;

    // Different words of an answer that its prompt lacks. More earn nothing, so length as such does not win.
    private const int EnoughWords = 24;

    private static readonly JsonSerializerOptions Json = new(JsonStyle.Strict)
    {
        Converters = { new JsonStringEnumConverter(JsonNamingPolicy.SnakeCaseLower, false) },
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

    /// <summary>Null in format 1, whose rules count shared words. Unfinished jobs hold a hash of that format's text.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ProbeRules? Rules { get; init; }

    /// <summary>How many pairs were left out because their answers differ only beyond what the reader can read.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int UnreadPairs { get; init; }

    internal double Likelihood => Relevance is null ? 0 : LikelihoodWeight ?? (Preference is null ? UsualRelevance : 0);

    /// <summary>Whether its scores need a relevance head that is not fitted yet.</summary>
    internal bool LacksRelevance => Relevance is null && (Preference is null || RelevanceWeight > 0 || LikelihoodWeight > 0);

    internal IEnumerable<ProbeHead> Heads => new[] { Preference?.Head, Relevance?.Head }.OfType<ProbeHead>();

    /// <exception cref="JsonException">The text is no probe.</exception>
    public static Probe FromJson(string json)
    {
        var probe = JsonSerializer.Deserialize<Probe>(json, Json) ?? throw new JsonException("it is null");
        if (probe.Format is not (1 or 2))
            throw new JsonException($"its format is {probe.Format}, and this version reads formats 1 and 2");
        return probe.Heads.All(head => head.Weights.Length == head.Features.Length && Array.TrueForAll(head.Weights, w => w is not null))
            ? probe : throw new JsonException("a head needs one list of weights for each feature");
    }

    public string ToJson() => JsonSerializer.Serialize(this, Json);

    /// <summary>Its accuracy on the labelled pairs, each judged by a fit without it; null without labels.</summary>
    public (Estimate Accuracy, int Pairs)? Agreement() =>
        Preference is { } learned ? (Estimate.OfShare(learned.Accuracy, learned.Pairs), learned.Pairs) : null;

    /// <summary>The probe for new work.</summary>
    public Probe WithLatestRules() => this with { Format = 2, Rules = Rules ?? new() };

    /// <summary>The probe for work that was begun with format 1.</summary>
    public Probe WithFirstRules() => this with { Format = 1, Rules = null };

    /// <summary>What its user should know of its fit.</summary>
    public IEnumerable<string> Warnings()
    {
        foreach (var change in Rules?.Changes(RelevanceWeight) ?? [])
            yield return change;
        if (UnreadPairs > 0)
            yield return $"the probe leaves out {UnreadPairs:N0} of its training pairs, whose answers are the same as far "
                + "as it can read: raise model.max_length";
    }

    public Grade GradeOf(string prompt, string answer, AnswerStates states)
    {
        var unlabelled = Unlabelled(new ReadAnswer(states, FlawsOf(prompt, answer)));
        var score = Preference is { } learned ? learned.Head.Score(states) + unlabelled
            : unlabelled - RelevanceWeight * LackOfContent(prompt, answer);
        return new Grade([score]) { Relevance = Relevance?.Head.Score(states) };
    }

    /// <summary>What relevance, likelihood and the rules add to the preference head's score.</summary>
    public double Unlabelled(ReadAnswer answer)
    {
        var spreads = RelevanceWeight * (Rules?.RelevanceShare ?? 1) * (Relevance?.Head.Score(answer.States) ?? 0)
            + Likelihood * answer.States.LogProbPerToken / (Relevance?.LikelihoodSpread ?? 1);
        if (RelevanceWeight > 0 && (Rules?.Punished(answer.Flaws) ?? answer.Flaws) != Flaws.None)
            spreads = Math.Min(0, spreads) - DegeneratePenalty;
        return Math.Max(LeastSpread, Preference?.Spread ?? 1) * spreads;
    }

    // In spreads. Relevance is a mean over tokens, so a short restatement of the question has the most. Labels may ask for brevity.
    private double LackOfContent(string prompt, string answer)
    {
        Func<string, string[]> words = Rules is null ? Degeneration.Words : Echo.Words;
        return 4 * Math.Log((1.0 + EnoughWords) / (1 + words(answer).Except(words(prompt)).Take(EnoughWords).Count()));
    }

    private Flaws FlawsOf(string prompt, string answer) =>
        Rules is not null ? ProbeRules.FlawsOf(prompt, answer)
        : string.IsNullOrWhiteSpace(answer) ? Flaws.Empty
        : Degeneration.Loops(answer) ? Flaws.Loop
        : Degeneration.Echoes(prompt, answer) ? Flaws.NearEcho
        : Degeneration.Words(answer).SequenceEqual(Degeneration.Words(prompt)) ? Flaws.Echo : Flaws.None;
}
