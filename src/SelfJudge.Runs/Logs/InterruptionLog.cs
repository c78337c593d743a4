using SelfJudge.Preferences.Evaluation;
using SelfJudge.Runs.Folders;

namespace SelfJudge.Runs.Logs;

/// <summary>Logs the interruptions after which a run continued by itself in <c>interruptions.jsonl</c>, one per line.</summary>
internal static class InterruptionLog
{
    public static void Write(RunFolder folder, InterruptionResult interruption) =>
        JsonLines.Append(folder.Interruptions, interruption);

    /// <exception cref="InvalidDataException">A line is damaged; the message names file and line.</exception>
    public static IEnumerable<InterruptionResult> Read(RunFolder folder) =>
        JsonLines.ReadLog(folder.Interruptions, line => JsonLines.Deserialize<InterruptionResult>(line, JsonLines.Json));
}
