using SelfJudge.Answering.Answers;
using SelfJudge.Hosting.Sessions;

namespace SelfJudge.Client.Evaluate;

/// <summary>Has a sheet answered, and says how far it is.</summary>
internal static class SheetView
{
    /// <param name="open">Is called only where something is left to answer.</param>
    public static async Task<IReadOnlyList<SheetAnswer>> Complete(string phase, AnswerSheet sheet, Func<Task<Session>> open,
        CancellationToken cancellation)
    {
        var before = sheet.ReadDone();
        Console.WriteLine($"{phase}: {sheet.Count} prompts{(before > 0 ? $", {before} answered already" : "")}");
        if (before == sheet.Count)
            return sheet.Answers;
        await using var session = await open();
        await sheet.Complete(session.Grains, new ProgressLines(Console.Out).Count("answered", before, sheet.Count), cancellation);
        return sheet.Answers;
    }
}
