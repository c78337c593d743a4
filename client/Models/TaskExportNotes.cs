using SelfJudge.Answering;
using SelfJudge.Hosting.Sessions;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Preferences.Tasks;
using SelfJudge.Runs.Reporting;

namespace SelfJudge.Client.Models;

/// <summary>Says what the export of a task holds, and how it is asked.</summary>
internal static class TaskExportNotes
{
    /// <param name="source">The card of the model that was exported.</param>
    public static void Say(TaskExport export, TaskCard source, string target, bool isGguf)
    {
        var card = export.Card;
        var held = $"holds {card.Examples.Count} of your examples as plain text, and words and phrases of all";
        if (card.IsShared)
            Notes.Say("note: your examples, their rare words and local paths are left out; --with-examples keeps them. "
                + "Column names and the system message stay, and the weights may still repeat what they have learned");
        else if (isGguf)
            Notes.Say($"warning: the file {held}. To share less, convert with --merge first, and delete task.json");
        else
            Notes.Say($"warning: task.json {held}, and README.md has local paths. To share less, delete both, which "
                + "other programs do not need");
        if (source.Labels?.Length - card.Labels?.Length is > 0 and var lost)
            Notes.Say($"warning: the export never answers with {Amounts.Count(lost, "label")} that fewer than three "
                + "examples have: add --with-examples to keep all");
        Notes.Say($"note: it defaults to greedy decoding{(card.Task.System is null ? "" : " and its system message")}. "
            + "Other programs do not check, rewrite or constrain its answers");
        Notes.Say(export.HowToAsk);
        string[] command = ["llama-completion", "--model", target, "--jinja", "--single-turn", "--temp", "0",
            "--predict", $"{card.Sampling.MaxNewTokens}", "--no-escape", "--prompt", export.Record];
        var line = OperatingSystem.IsWindows() ? PastedCommand.ForPowerShell(command) : PastedCommand.ForPosix(command);
        Notes.Say(isGguf ? $"  {line}" : "Its README.md has the code for Python.");
    }
}
