using System.Runtime.CompilerServices;
using System.Text;
using SelfJudge.Abstractions;

namespace SelfJudge.Hosting;

/// <summary>Writes and reads stored files a page at a time.</summary>
internal static class StoredFiles
{
    private const int PageLines = 256, PageBytes = 1 << 20;

    /// <summary>Stores lines under a new id. After a failure, nothing is left of them.</summary>
    public static async Task<StoredFile> Upload(this IGrainFactory grains, string name, string owner, DateTimeOffset now,
        IAsyncEnumerable<string> lines, CancellationToken cancellation)
    {
        var file = new StoredFile(JobIds.OfNewFile(), name, owner, now, 0, 0, 0);
        var grain = grains.GetGrain<IStoredFileGrain>(file.Id);
        try
        {
            await foreach (var (page, bytes) in Pages(lines, cancellation))
            {
                await grain.Write(file.Pages, page);
                file = file with { Bytes = file.Bytes + bytes, Lines = file.Lines + page.Length, Pages = file.Pages + 1 };
            }
            await grain.Finish(file);
            return file;
        }
        catch
        {
            await grain.Delete().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }
    }

    /// <exception cref="NotFoundException">There is no such file.</exception>
    public static async IAsyncEnumerable<string> ReadLines(this IGrainFactory grains, string id)
    {
        var grain = grains.GetGrain<IStoredFileGrain>(id);
        var file = await grain.Describe() ?? throw new NotFoundException($"the file {id} has been deleted or lost");
        for (var page = 0; page < file.Pages; page++)
            foreach (var line in await grain.Read(page))
                yield return line;
    }

    private static async IAsyncEnumerable<(string[] Lines, long Bytes)> Pages(IAsyncEnumerable<string> lines,
        [EnumeratorCancellation] CancellationToken cancellation)
    {
        var page = new List<string>();
        var bytes = 0L;
        await foreach (var line in lines)
        {
            cancellation.ThrowIfCancellationRequested();
            page.Add(line);
            bytes += Encoding.UTF8.GetByteCount(line) + 1;
            if (page.Count < PageLines && bytes < PageBytes)
                continue;
            yield return ([.. page], bytes);
            page.Clear();
            bytes = 0;
        }
        if (page.Count > 0)
            yield return ([.. page], bytes);
    }
}
