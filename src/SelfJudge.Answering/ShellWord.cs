using System.Text.RegularExpressions;

namespace SelfJudge.Answering;

/// <summary>Quotes text as one word for this system's shell: PowerShell on Windows, else a POSIX shell.</summary>
internal static partial class ShellWord
{
    public static string Of(string text) => OperatingSystem.IsWindows() ? ForPowerShell(text) : ForPosix(text);

    public static string ForPosix(string text) =>
        PlainInPosix().IsMatch(text) ? text : $"'{text.Replace("'", @"'\''", StringComparison.Ordinal)}'";

    public static string ForPowerShell(string text) =>
        PlainInPowerShell().IsMatch(text) ? text : $"'{PowerShellQuote().Replace(text, "$0$0")}'";

    [GeneratedRegex(@"\A[\w./:@%+,-]+\z")]
    private static partial Regex PlainInPosix();

    // PowerShell takes a word with one leading dash for a parameter, and splits it at a dot or a colon.
    [GeneratedRegex(@"\A(--)?[\w./\\][\w./\\:~+-]*\z")]
    private static partial Regex PlainInPowerShell();

    // Typographic quotes end a string too.
    [GeneratedRegex(@"['\u2018-\u201B]")]
    private static partial Regex PowerShellQuote();
}
