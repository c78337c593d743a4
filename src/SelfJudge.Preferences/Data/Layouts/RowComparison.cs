using SelfJudge.Preferences.Randomness;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Preferences.Data;

/// <summary>What a comparison becomes: pairs, or a reason for which there are none.</summary>
internal readonly record struct PreparedPairs(IReadOnlyList<PreferenceExample> Pairs, string? Skipped);

/// <summary>A prompt, and what a row says of responses to it.</summary>
/// <param name="Pairs">The pairs that come of it. Where it has to choose among responses, the random numbers do.</param>
internal sealed record RowComparison(IReadOnlyList<Turn> Prompt, Func<CounterRandom, PreparedPairs> Pairs)
{
    public const string Tie = "neither response is preferred";

    public static RowComparison Of(IReadOnlyList<Turn> prompt, string chosen, string rejected) =>
        new(prompt, _ => new([new PreferenceExample(prompt, chosen, rejected)], null));

    /// <summary>The same for answers that may call tools.</summary>
    /// <param name="rejected">Null for an answer that is compared with none.</param>
    public static RowComparison Of(IReadOnlyList<Turn> prompt, Turn chosen, Turn? rejected) => new(prompt, _ => new(
        [
            new PreferenceExample(prompt, chosen.Content, rejected?.Content ?? "")
            {
                IsAnswer = rejected is null,
                ChosenCalls = chosen.ToolJson,
                RejectedCalls = rejected?.ToolJson,
            },
        ], null));

    /// <summary>The same responses after a changed prompt.</summary>
    public RowComparison With(Func<IReadOnlyList<Turn>, IReadOnlyList<Turn>> change) => new(change(Prompt), random =>
    {
        var made = Pairs(random);
        return made with { Pairs = [.. made.Pairs.Select(pair => pair with { Prompt = change(pair.Prompt) })] };
    });

    /// <summary>An answer that is compared with none.</summary>
    public static RowComparison OfAnswer(IReadOnlyList<Turn> prompt, string answer) =>
        new(prompt, _ => new([new PreferenceExample(prompt, answer, "") { IsAnswer = true }], null));

    /// <summary>The first response against the second where it leads, the second against the first where it trails.</summary>
    public static RowComparison Of(IReadOnlyList<Turn> prompt, string first, string second, double lead) =>
        lead > 0 ? Of(prompt, first, second) : lead < 0 ? Of(prompt, second, first) : None(prompt, Tie);

    /// <summary>The best response against one that is drawn from those rated lower.</summary>
    public static RowComparison OfBest(IReadOnlyList<Turn> prompt, IEnumerable<(string Text, double Rating)> responses)
    {
        List<(string Text, double Rating)> rated = [.. responses.OrderByDescending(r => r.Rating)];
        var lower = rated.SkipWhile(r => r.Rating == rated[0].Rating).ToList();
        return rated.Count < 2 ? None(prompt, "fewer than two rated responses")
            : lower.Count == 0 ? None(prompt, Tie)
            : new(prompt, random => Of(prompt, rated[0].Text, lower[random.Below(lower.Count)].Text).Pairs(random));
    }

    /// <summary>Two whole dialogues, which are to differ in their last answer alone.</summary>
    public static RowComparison OfDialogues(IReadOnlyList<Turn> first, IReadOnlyList<Turn> second, double lead)
    {
        IReadOnlyList<Turn> prompt = [.. first.SkipLast(1)];
        return !prompt.SequenceEqual(second.SkipLast(1)) ? None(prompt, "chosen and rejected do not share the prompt")
            : lead > 0 ? Of(prompt, first[^1], second[^1]) : lead < 0 ? Of(prompt, second[^1], first[^1]) : None(prompt, Tie);
    }

    /// <summary>Why a pair teaches nothing; null where it does.</summary>
    public static string? Problem(PreferenceExample pair) =>
        pair.Chosen == pair.Rejected ? "identical responses"
        : pair.Chosen.Length == 0 || pair.Rejected.Length == 0 && !pair.IsAnswer ? "empty response"
        : pair.Prompt.Count == 0 || pair.Prompt[^1].Role != Role.User ? "the prompt does not end with a user's turn"
        : null;

    public static RowComparison None(IReadOnlyList<Turn> prompt, string reason) => new(prompt, _ => new([], reason));
}
