using SelfJudge.Runs.Reviews;

namespace SelfJudge.Hosting;

/// <summary>Keeps a batch's review beside its results, in the cluster's store.</summary>
internal sealed class BatchReviewStore(string batch, RecordStore records) : IReviewStore
{
    public async Task<string?> Read(string part, int number) => (await records.Read(OwnerOf(part), number))?.Lines[0];

    public async Task<bool> Add(string part, int number, string text) =>
        (await records.Add(OwnerOf(part), number, new() { Lines = [text] })).Lines[0] == text;

    public async Task Remove()
    {
        await foreach (var (part, count) in new ReviewBook(this).Parts())
            await records.RemoveAll(OwnerOf(part), count);
    }

    private string OwnerOf(string part) => $"{batch}/review/{part}";
}
