using System.Text.RegularExpressions;
using SelfJudge.Hosting.Sessions;

namespace SelfJudge.Client;

/// <summary>Breaks long lines between words, where a terminal would break them anywhere.</summary>
internal static class WordWrap
{
    /// <summary>Paths, addresses and lines with a command stay whole, so that they can be copied.</summary>
    public static string Of(string text, int width) => string.Join('\n', text.Split('\n').Select(line =>
        line.Length <= width || Regex.IsMatch(line, $@"{PastedCommand.Name}(\.exe)?'? ") ? line
            : Regex.Replace(line, $"(.{{1,{width}}}|[^ ]+)(?: +(?!%)|$)", "$1\n").TrimEnd('\n')));

    /// <summary>Writes a line. A file or a pipe gets it unbroken, for the programs that search it.</summary>
    public static void WriteWrapped(this TextWriter writer, string text)
    {
        var isRedirected = writer == Console.Error ? Console.IsErrorRedirected : Console.IsOutputRedirected;
        writer.WriteLine(isRedirected || Console.WindowWidth <= 0 ? text : Of(text, Console.WindowWidth));
    }
}
