using SelfJudge.Preferences.Randomness;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Logs;

namespace SelfJudge.Hosting;

/// <summary>Looks through what a run learned from.</summary>
internal static class SampleSearch
{
    public const int PageSize = 50;

    /// <summary>A page, from 0, of the triplets that contain a text.</summary>
    public static ValueTask<List<TripletRow>> Triplets(RunFolder run, string text, int page) => TripletReader.Stream(run)
        .Where(t => t.Prompt.Concat(t.Chosen).Concat(t.Rejected).Any(turn => Has(turn.Content, text)))
        .Skip(First(page)).Take(PageSize).ToListAsync();

    /// <summary>The same of the samples that were rewarded one by one.</summary>
    public static List<SampleRow> Rewarded(RunFolder run, string text, int page) =>
        [.. JsonLines.ReadLog(run.Samples, line => JsonLines.Deserialize<SampleRow>(line, JsonLines.Json))
            .Where(s => Has(s.Prompt, text) || Has(s.Response, text)).Skip(First(page)).Take(PageSize)];

    /// <summary>A random page of the first so many triplets, always the same, each with a random number; and their count.</summary>
    public static async Task<(List<(TripletRow Row, ulong Draw)> Drawn, int Among)> Draw(RunFolder run, int among)
    {
        var (drawn, count) = (new PriorityQueue<TripletRow, ulong>(), 0);
        await foreach (var row in TripletReader.Stream(run).Take(among))
        {
            drawn.Enqueue(row, Seeds.Derive(1, count++));
            if (drawn.Count > PageSize)
                drawn.Dequeue();
        }
        return ([.. drawn.UnorderedItems.OrderBy(item => item.Priority)], count);
    }

    private static int First(int page) => Math.Clamp(page, 0, int.MaxValue / PageSize) * PageSize;

    private static bool Has(string text, string sought) => text.Contains(sought, StringComparison.OrdinalIgnoreCase);
}
