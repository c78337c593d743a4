using SelfJudge.Answering.Answers;
using SelfJudge.Client.Evaluate;
using SelfJudge.Client.Train;
using SelfJudge.Hosting;
using SelfJudge.Hosting.Sessions;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Folders;
using Spectre.Console;

namespace SelfJudge.Client.Demo;

/// <summary>Shows <c>demo --model</c> on the terminal: its phases while they run, and its result.</summary>
internal sealed class DemoView(DeviceChoice device, bool verbose, PagesServer pages) : IDemoView
{
    public Task Answer(string phase, AnswerSheet sheet, CancellationToken cancellation) =>
        SheetView.Complete(phase, sheet, () => Session.Embed(device, verbose), cancellation);

    public async Task<bool> Train(Recipe recipe, RunFolder run, CancellationToken cancellation) =>
        await RunExecutor.Execute(recipe, run, null, device, verbose, cancellation, pages: pages) is var code
            && code == RunExecutor.Cancelled
            ? throw new OperationCanceledException() : code == RunExecutor.Succeeded;

    public static void Print(DemoOutcome outcome)
    {
        foreach (var (title, rows) in outcome.Tables)
        {
            Console.WriteLine($"\n{title}");
            foreach (var row in rows)
                Console.WriteLine(string.Join("  ", row.Select((cell, i) =>
                    i == 0 ? cell.PadRight(rows.Max(r => r[0].Length)) : cell.PadLeft(rows.Max(r => r[i].Length)))));
        }
        AnsiConsole.Write(new Text(outcome.Excerpt));
        foreach (var note in outcome.Notes.Append(outcome.Headline))
            AnsiConsole.Write(new Text($"\n{note}\n"));
    }
}
