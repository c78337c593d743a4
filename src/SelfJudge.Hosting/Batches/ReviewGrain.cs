using Orleans.Concurrency;
using SelfJudge.Runs.Reviews;

namespace SelfJudge.Hosting;

/// <summary>The <see cref="IReviewStore"/> of the batch whose id is its key.</summary>
[Alias("sj.IReviewGrain")]
internal interface IReviewGrain : IGrainWithStringKey
{
    [Alias("Read")]
    Task<string?> Read(string part, int number);

    [Alias("Add")]
    Task<bool> Add(string part, int number, string text);
}

/// <summary>It keeps nothing in memory, so the silo that serves a page needs no other to be alive.</summary>
[StatelessWorker(1), Reentrant, GrainType("review")]
internal sealed class ReviewGrain(RecordStore records) : Grain, IReviewGrain
{
    private BatchReviewStore Stored => new(this.GetPrimaryKeyString(), records);

    public static ReviewBook BookOf(IGrainFactory grains, string batch) =>
        new(new Remote(grains.GetGrain<IReviewGrain>(batch)));

    public Task<string?> Read(string part, int number) => Stored.Read(part, number);

    public Task<bool> Add(string part, int number, string text) => Stored.Add(part, number, text);

    private sealed class Remote(IReviewGrain grain) : IReviewStore
    {
        public Task<string?> Read(string part, int number) => grain.Read(part, number);

        public Task<bool> Add(string part, int number, string text) => grain.Add(part, number, text);
    }
}
