using System.Text.Json;
using SelfJudge.Abstractions;
using SelfJudge.Runs.Logs;

namespace SelfJudge.Runs.Reviews;

/// <summary>What a reviewer has decided for a row.</summary>
/// <param name="Version">1 for the row's first edit, then 2, and so on.</param>
/// <param name="Text">The row's own answer accepts it, and null takes the decision back.</param>
internal sealed record ReviewEdit(string Key, int Version, string? Text, string By);

/// <param name="IsCut">Whether the job has further rows, with less doubt.</param>
internal sealed record ReviewContents(int Rows, int ToCheck, bool IsCut, bool LeavesFactsUnchecked)
{
    public int Pages => (Rows + ReviewBook.PageSize - 1) / ReviewBook.PageSize;
}

/// <summary>
/// A job's answers in pages by their doubt, with a log of edits for each page. Reading a page or saving an edit touches
/// no other page, and of two simultaneous edits the store takes only one.
/// </summary>
internal sealed class ReviewBook(IReviewStore store)
{
    public const int PageSize = 25, MostRows = 100_000;

    private const string OfContents = "contents", OfRows = "rows", OfUpload = "upload";
    private const int UploadBytesAtOnce = 1 << 19;

    /// <summary>Null until the rows have been written.</summary>
    public Task<ReviewContents?> FindContents() => Read<ReviewContents>(OfContents, 0);

    /// <summary>Writes the most doubtful rows. A repeated call adds only what is missing.</summary>
    public async Task<ReviewContents> Write(IAsyncEnumerable<ReviewRow> all, bool leavesFactsUnchecked)
    {
        List<ReviewRow> rows = [];
        await foreach (var some in all.Chunk(MostRows))
            rows = [.. rows.Concat(some).DistinctBy(row => row.Key).OrderByDescending(row => row.Review?.Doubt)
                .Take(MostRows + 1)];
        var kept = rows.Take(MostRows).ToList();
        foreach (var (page, own) in kept.Chunk(PageSize).Index())
            await Add(OfRows, page, own);
        var toCheck = kept.Count(row => row.Review?.Check is not null);
        var contents = new ReviewContents(kept.Count, toCheck, rows.Count > MostRows, leavesFactsUnchecked);
        await Add(OfContents, 0, contents);
        return contents;
    }

    /// <summary>The rows of a page, each with its latest edit.</summary>
    public async Task<List<(ReviewRow Row, ReviewEdit? Edit)>> Page(int page)
    {
        var edits = await EditsOf(page);
        return [.. (await RowsOf(page)).Select(row => (row, edits.FindLast(edit => edit.Key == row.Key)))];
    }

    /// <summary>Saves an edit unless its row has one that its author has not seen. Returns the one that stands.
    /// </summary>
    public async Task<ReviewEdit> Save(int page, ReviewEdit edit)
    {
        if (!Array.Exists(await RowsOf(page), row => row.Key == edit.Key))
            throw new NotFoundException("this row is not on that page: load the page again");
        while (true)
        {
            var edits = await EditsOf(page);
            var latest = edits.FindLast(other => other.Key == edit.Key);
            if (latest?.Version >= edit.Version)
                return latest;
            edit = edit with { Version = (latest?.Version ?? 0) + 1 };
            if (await Add(EditsPart(page), edits.Count, edit))
                return edit;
        }
    }

    /// <summary>The text that each decided row now has, by its key.</summary>
    public async Task<Dictionary<string, string?>> Decisions()
    {
        Dictionary<string, string?> texts = [];
        foreach (var page in Enumerable.Range(0, (await FindContents())?.Pages ?? 0))
            foreach (var edit in await EditsOf(page))
                texts[edit.Key] = edit.Text;
        return texts;
    }

    /// <summary>Keeps an uploaded workbook, so that the reviewed answers can go into a copy of it.</summary>
    public async Task KeepUpload(byte[] file)
    {
        foreach (var (number, bytes) in file.Chunk(UploadBytesAtOnce).Index())
            await Add(OfUpload, number, bytes);
    }

    /// <summary>Empty if there is none.</summary>
    public async Task<byte[]> Upload() => [.. (await All<byte[]>(OfUpload)).SelectMany(bytes => bytes)];

    /// <summary>Every part that the store may have, with a number above those of its texts.</summary>
    public async IAsyncEnumerable<(string Part, int Count)> Parts()
    {
        var pages = (await FindContents())?.Pages ?? (await All<ReviewRow[]>(OfRows)).Count;
        for (var page = 0; page < pages; page++)
            yield return (EditsPart(page), (await EditsOf(page)).Count);
        yield return (OfUpload, (await All<byte[]>(OfUpload)).Count);
        yield return (OfRows, pages);
        yield return (OfContents, 1);
    }

    private static string EditsPart(int page) => $"edits-{page}";

    private async Task<ReviewRow[]> RowsOf(int page) =>
        await Read<ReviewRow[]>(OfRows, page) ?? throw new NotFoundException($"the review has no page {page + 1}");

    private Task<List<ReviewEdit>> EditsOf(int page) => All<ReviewEdit>(EditsPart(page));

    private async Task<List<T>> All<T>(string part)
    {
        List<T> all = [];
        while (await Read<T>(part, all.Count) is { } next)
            all.Add(next);
        return all;
    }

    private async Task<T?> Read<T>(string part, int number)
    {
        var json = await store.Read(part, number);
        try
        {
            return json is null ? default : JsonSerializer.Deserialize<T>(json, JsonLines.Json);
        }
        catch (JsonException)
        {
            throw new InvalidDataException($"reviews/{part}/{number}.json is damaged: put it back from a copy");
        }
    }

    private Task<bool> Add<T>(string part, int number, T value) =>
        store.Add(part, number, JsonSerializer.Serialize(value, JsonLines.Json));
}
