using System.Diagnostics;
using SelfJudge.Answering.Answers;

namespace SelfJudge.Client;

/// <summary>Has a sheet answered, and says how far it is.</summary>
internal static class SheetView
{
    private static readonly TimeSpan LinePeriod = TimeSpan.FromSeconds(15);

    /// <param name="open">Is called only where something is left to answer.</param>
    public static async Task<IReadOnlyList<SheetAnswer>> Complete(string phase, AnswerSheet sheet, Func<Task<Session>> open,
        CancellationToken cancellation)
    {
        var before = sheet.ReadDone();
        Console.WriteLine($"{phase}: {sheet.Count} prompts{(before > 0 ? $", {before} answered already" : "")}");
        if (before == sheet.Count)
            return sheet.Answers;
        await using var session = await open();
        var (clock, next) = (Stopwatch.StartNew(), LinePeriod);
        await sheet.Complete(session.Grains, done =>
        {
            if (clock.Elapsed < next && done < sheet.Count)
                return;
            next = clock.Elapsed + LinePeriod;
            Console.WriteLine($"{clock.Elapsed.TotalSeconds,6:0} s  {done}/{sheet.Count} answered"
                + (done < sheet.Count ? $", {clock.Elapsed.TotalSeconds * (sheet.Count - done) / (done - before):0} s left" : ""));
        }, cancellation);
        return sheet.Answers;
    }
}
