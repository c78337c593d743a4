namespace SelfJudge.Modeling.Sampling;

/// <summary>
/// Guesses how an answer goes on, from earlier answers and from its own prompt. The decoder checks every guess
/// (speculative decoding, Leviathan et al. 2023), so drafts change only the speed. Any thread may use it.
/// </summary>
internal sealed class NgramDrafts
{
    private const int LongestContext = 4, MostEntries = 100_000;
    private const int BeforeAnswer = -1, AnyToken = -2;

    // A draft ends where it is less likely than this to be right so far, because each token costs a row of the pass.
    private const double LeastChance = 0.15;
    private const double ChanceOfCopy = 0.7, UnseenCount = 0.3;

    private readonly Lock _lock = new();
    private readonly Dictionary<(int, int, int, int), List<Successor>> _successors = [];
    private int _entries;

    /// <summary>Counts an answer's n-grams, until the table is full.</summary>
    public void Learn(ReadOnlySpan<int> prompt, ReadOnlySpan<int> answer)
    {
        lock (_lock)
            for (var t = 1; t < answer.Length && _entries < MostEntries; t++)
                for (var n = 1; n <= LongestContext; n++)
                    SuccessorOf(ContextOf(answer[..t], n), answer[t]).Count(prompt.Contains(answer[t]));
    }

    /// <summary>Up to <paramref name="most"/> tokens that are likely to follow the beginning of an answer.</summary>
    public int[] Draft(int[] prompt, ReadOnlySpan<int> answer, int most)
    {
        int[] tokens = [.. answer];
        var chance = 1.0;
        lock (_lock)
            while (tokens.Length - answer.Length < most)
            {
                var next = Guess(prompt, tokens);
                chance *= next.Chance;
                if (chance < LeastChance)
                    break;
                tokens = [.. tokens, next.Token];
            }
        return tokens[answer.Length..];
    }

    // The longest context that is known decides.
    private (int Token, double Chance) Guess(int[] prompt, ReadOnlySpan<int> answer)
    {
        for (var n = LongestContext; n > 0; n--)
        {
            var known = _successors.GetValueOrDefault(ContextOf(answer, n)) ?? [];
            if (known.Sum(successor => successor.WeightFor(prompt)) is > 0 and var total)
            {
                var best = known.MaxBy(successor => successor.WeightFor(prompt))!;
                return (best.Token, best.WeightFor(prompt) / (total + UnseenCount));
            }
            if (n <= answer.Length && prompt.AsSpan(..^1).LastIndexOf(answer[^n..]) is >= 0 and var at)
                return (prompt[at + n], ChanceOfCopy);
        }
        return default;
    }

    private Successor SuccessorOf((int, int, int, int) context, int token)
    {
        if (!_successors.TryGetValue(context, out var known))
            _successors[context] = known = [];
        if (known.Find(successor => successor.Token == token) is { } found)
            return found;
        _entries++;
        known.Add(new Successor(token));
        return known[^1];
    }

    private static (int, int, int, int) ContextOf(ReadOnlySpan<int> answer, int length)
    {
        Span<int> last = [AnyToken, AnyToken, AnyToken, AnyToken];
        for (var i = 0; i < length; i++)
            last[i] = i < answer.Length ? answer[^(i + 1)] : BeforeAnswer;
        return (last[0], last[1], last[2], last[3]);
    }

    private sealed class Successor(int token)
    {
        private int _seen, _copied;

        public int Token => token;

        public void Count(bool isInPrompt)
        {
            _seen++;
            _copied += isInPrompt ? 1 : 0;
        }

        // What other answers copied from their rows is a good guess only if this row has it too.
        public int WeightFor(ReadOnlySpan<int> prompt) => prompt.Contains(token) ? _seen : _seen - _copied;
    }
}
