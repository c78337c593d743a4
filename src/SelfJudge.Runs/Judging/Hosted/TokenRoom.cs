using System.Globalization;
using System.Text.RegularExpressions;

namespace SelfJudge.Runs.Judging;

/// <summary>One request's search for a limit of tokens that its model needs and its server allows.</summary>
/// <param name="first">Null leaves the limit to the server.</param>
internal sealed partial class TokenRoom(int? first)
{
    public const int Usual = 1024;

    private const int Most = 32_768, Growth = 4, LeastStep = 128;

    private int _tooFew;
    private int? _tooMany;

    public int? Limit { get; private set; } = first;

    public static bool IsNamedIn(string reason) => AboutTokens().IsMatch(reason);

    /// <summary>After a reply that was cut off. Returns whether another limit is worth a try.</summary>
    public bool TryMore()
    {
        _tooFew = Limit ?? Usual;
        return Try((_tooFew + _tooMany) / 2 ?? Math.Min(Most, Growth * _tooFew));
    }

    /// <summary>After a refusal. Returns whether it may be about the limit, and another is worth a try.</summary>
    public bool TryFewer(string reason)
    {
        if (Limit is not { } refused || !IsNamedIn(reason))
            return false;
        _tooMany = refused;
        // Most servers name what they allow.
        var named = Number().Matches(reason).Select(number => int.Parse(number.Value, CultureInfo.InvariantCulture))
            .Where(number => number <= refused - LeastStep).DefaultIfEmpty().Max();
        return Try(named) || Try((_tooFew + refused) / 2);
    }

    private bool Try(int limit)
    {
        if (limit - _tooFew < Math.Max(LeastStep, _tooFew / 8))
            return false;
        Limit = limit;
        return true;
    }

    [GeneratedRegex("token|context", RegexOptions.IgnoreCase)]
    private static partial Regex AboutTokens();

    [GeneratedRegex(@"\b[0-9]{3,6}\b")]
    private static partial Regex Number();
}
