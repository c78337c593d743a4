using System.Globalization;
using System.Text.RegularExpressions;

namespace SelfJudge.Runs.Reporting;

/// <summary>Lengths of time as people write them.</summary>
internal static partial class Duration
{
    private static readonly TimeSpan Longest = TimeSpan.FromDays(365);

    /// <summary>Reads texts such as 45m, 2.5h and 1h30m; null for any other text, and for no time at all.</summary>
    public static TimeSpan? Parse(string text)
    {
        if (Parts().Match(text) is not { Success: true, Groups: var parts })
            return null;
        var seconds = parts[1].Captures.Zip(parts[2].Captures, (number, unit) =>
            double.Parse(number.Value, CultureInfo.InvariantCulture) * SecondsOf(char.ToLowerInvariant(unit.Value[0]))).Sum();
        return seconds > 0 && seconds <= Longest.TotalSeconds ? TimeSpan.FromSeconds(seconds) : null;
    }

    public static string Text(double seconds) => seconds switch
    {
        < 120 => $"{seconds:0} s",
        < 2 * 3600 => $"{seconds / 60:0} min",
        _ => $"{seconds / 3600:0.0} h",
    };

    private static int SecondsOf(char unit) => unit switch
    {
        'd' => 24 * 3600,
        'h' => 3600,
        'm' => 60,
        _ => 1,
    };

    [GeneratedRegex(@"\A(?:([0-9]+(?:\.[0-9]+)?) ?(d|h|min|m|s) ?)+\z", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Parts();
}
