using System.Text.RegularExpressions;

namespace SelfJudge.Client.Cluster;

/// <summary>The logs of the local cluster: one file for each silo, and one for the supervisor.</summary>
internal static partial class ClusterLog
{
    private const long Longest = 10 << 20;

    private static readonly TimeSpan LookPeriod = TimeSpan.FromMilliseconds(300);

    /// <summary>Adds a line with its time. A full log becomes NAME.log.1, and replaces the one before.</summary>
    public static void Append(string log, string line)
    {
        try
        {
            if (new FileInfo(log) is { Exists: true, Length: > Longest })
                File.Move(log, log + ".1", overwrite: true);
            using var file = new StreamWriter(new FileStream(log, FileMode.Append, FileAccess.Write, FileShare.ReadWrite));
            file.Write($"{DateTime.Now:yyyy-MM-dd HH:mm:ss} {line}\n");
        }
        catch (IOException)
        {
            // A full disk must not stop the reading: the silo would block on its pipe.
        }
    }

    /// <summary>Prints the last lines of some logs in the order of time, and then perhaps what is added to them.</summary>
    public static async Task Print(Func<IEnumerable<string>> logs, int lines, bool follows, bool isVerbose,
        CancellationToken cancellation)
    {
        var read = new Dictionary<string, long>();
        for (var most = lines; ; most = int.MaxValue)
        {
            var added = new List<(string Time, string Line)>();
            foreach (var log in logs())
                foreach (var line in ReadOn(log, read))
                    if (line.Split(' ', 3) is [var day, var time, var text] && (isVerbose ? text : Brief(text)) is { } shown)
                        added.Add((day + time, $"{time} {Path.GetFileNameWithoutExtension(log),-11} {shown}"));
            foreach (var (_, line) in added.OrderBy(entry => entry.Time, StringComparer.Ordinal).TakeLast(most))
                Console.WriteLine(line);
            if (!follows)
                return;
            await Task.Delay(LookPeriod, cancellation);
        }
    }

    // Our own messages without their category and stack trace. Null for those of libraries.
    internal static string? Brief(string text) => Logged().Match(text) is not { Success: true, Groups: var parts } ? text
        : parts["category"].Value.StartsWith(nameof(SelfJudge), StringComparison.Ordinal) ? parts["message"].Value : null;

    // A category that is named after a generic type has spaces and brackets.
    [GeneratedRegex(@"\A[a-z]{4}: (?<category>.+?)\[-?[0-9]+\] ?(?<message>.*?)( [\w.]+Exception\b.*)?\z")]
    private static partial Regex Logged();

    private static string[] ReadOn(string log, Dictionary<string, long> read)
    {
        using var file = new FileStream(log, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        file.Position = read.GetValueOrDefault(log) is var before && before <= file.Length ? before : 0;
        using var reader = new StreamReader(file);
        var text = reader.ReadToEnd();
        read[log] = file.Position;
        return text.Split('\n', StringSplitOptions.RemoveEmptyEntries);
    }
}
