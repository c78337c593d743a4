using System.Text.RegularExpressions;

namespace SelfJudge.Answering;

/// <summary>Quotes text as one word for a POSIX shell.</summary>
internal static partial class ShellWord
{
    public static string Of(string text) =>
        Plain().IsMatch(text) ? text : $"'{text.Replace("'", @"'\''", StringComparison.Ordinal)}'";

    [GeneratedRegex(@"\A[\w./:@%+,-]+\z")]
    private static partial Regex Plain();
}
