using SelfJudge.Abstractions;
using SelfJudge.CommandLine;
using SelfJudge.Hosting;
using SelfJudge.Hosting.Sessions;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Reporting;
using SelfJudge.Runs.Teaching;

namespace SelfJudge.Client.Train;

/// <summary>What the console says and does for a run that a person teaches.</summary>
internal static class LabelView
{
    public static Uri PageOf(Uri server, RunFolder folder) =>
        PageKey.Link(new Uri(server, $"/runs/{Uri.EscapeDataString(folder.Id)}/label"));

    public static void Offer(Uri page)
    {
        Console.WriteLine($"label at {page}");
        if (!Console.IsOutputRedirected)
            _ = Browser.TryOpen(page);
    }

    /// <summary>Null if no person has been asked, or the folder is on another machine.</summary>
    public static Labelling? Read(RunFolder folder) =>
        File.Exists(folder.Questions) ? Labelling.Of(folder, folder.LoadRecipe()) : null;

    /// <summary>Gives the status of a run that waits for labels their count, and the page's whole address.</summary>
    public static RunStatus Completed(RunStatus status, RunFolder folder, Uri? server)
    {
        if (status.Waiting?.StartsWith("waiting for labels", StringComparison.Ordinal) != true || Read(folder) is not { } labels)
            return status;
        // The run has yet to notice the last label.
        if (labels.IsComplete)
            return status with { Message = null };
        return status with
        {
            Message = server is null ? status.Message : $"waiting for labels at {PageOf(server, folder)}",
            Phase = new RunPhase("labels", labels.Given, labels.Wanted, null),
        };
    }

    /// <summary>Says that the labels of an unfinished run are safe, and how to do without the rest.</summary>
    public static void PrintSaved(RunFolder folder)
    {
        if (Read(folder) is not { } labels)
            return;
        var shortcut = labels is { IsComplete: false, HasTaste: true }
            ? $"; train with these alone:\n  {PastedCommand.Of("resume", folder.Path, "--train-now")}" : "";
        Console.WriteLine($"{labels.Given} of {Amounts.Count(labels.Wanted, "label")} are saved{shortcut}");
    }

    /// <summary>Keeps the pages up after the run: at a terminal until Ctrl-C, else while they are in use.</summary>
    public static async Task Stay(PagesServer pages, RunFolder folder, CancellationToken cancellation)
    {
        var isAttended = !Console.IsOutputRedirected && !Console.IsInputRedirected;
        if (isAttended)
            Console.WriteLine($"try it until Ctrl-C at {PageOf(pages.Address, folder)}");
        Termination.IsExplained = true;
        var staying = isAttended ? Task.Delay(Timeout.Infinite, cancellation) : pages.Visitors.Gone(cancellation);
        await staying.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
