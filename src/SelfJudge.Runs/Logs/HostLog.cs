using SelfJudge.Preferences.Evaluation;
using SelfJudge.Runs.Folders;

namespace SelfJudge.Runs.Logs;

/// <summary>
/// Logs which model hosts did what for a run in <c>hosts.jsonl</c>. It writes a line when a host begins a task, and again after an
/// interruption.
/// </summary>
internal sealed class HostLog(RunFolder folder)
{
    private readonly HashSet<Part> _written = [];

    /// <summary>Notes that a host trains a stage.</summary>
    public void Trains(string stage, string host) => Write(new Part(stage, host, true));

    /// <summary>Notes that a host samples and judges for a stage, or for what follows the last one.</summary>
    public void Samples(string stage, string host) => Write(new Part(stage, host, false));

    /// <exception cref="InvalidDataException">A line is damaged; the message names file and line.</exception>
    public static IEnumerable<StageHostsResult> Read(RunFolder folder) =>
        JsonLines.ReadLog(folder.Hosts, line => JsonLines.Deserialize<Part>(line, JsonLines.Json)).Distinct().GroupBy(p => p.Stage)
            .Select(g => new StageHostsResult(g.Key, [.. g.Where(p => p.Trains).Select(p => p.Host)],
                [.. g.Where(p => !p.Trains).Select(p => p.Host)]));

    private void Write(Part part)
    {
        if (_written.Add(part))
            JsonLines.Append(folder.Hosts, part);
    }

    private sealed record Part(string Stage, string Host, bool Trains);
}
