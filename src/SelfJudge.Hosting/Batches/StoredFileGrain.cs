using SelfJudge.Abstractions;
using SelfJudge.Grains.Runs;

namespace SelfJudge.Hosting;

/// <summary>A file of lines in the cluster's storage.</summary>
/// <param name="Owner">The holder of the token that uploaded it; empty without tokens.</param>
[GenerateSerializer, Immutable, Alias("sj.StoredFile")]
internal sealed record StoredFile(string Id, string Name, string Owner, DateTimeOffset Created, long Bytes, int Lines, int Pages);

/// <summary>The input of batches. Its key is the file's id.</summary>
[Alias("sj.IStoredFileGrain")]
internal interface IStoredFileGrain : IGrainWithStringKey
{
    /// <summary>Stores a page. A repeated call changes nothing.</summary>
    [Alias("Write")]
    Task Write(int page, string[] lines);

    [Alias("Finish")]
    Task Finish(StoredFile file);

    /// <summary>Null unless the file is complete.</summary>
    [Alias("Describe")]
    Task<StoredFile?> Describe();

    /// <exception cref="NotFoundException">The file has been deleted.</exception>
    [Alias("Read")]
    Task<string[]> Read(int page);

    [Alias("Delete"), ResponseTimeout("01:00:00")]
    Task Delete();
}

[GrainType("stored-file")]
internal sealed class StoredFileGrain([PersistentState("stored-file")] IPersistentState<StoredFileState> state, RecordStore records)
    : Grain, IStoredFileGrain
{
    private string Id => this.GetPrimaryKeyString();

    public async Task Write(int page, string[] lines)
    {
        // Count the page first, so that Delete finds it whatever happens.
        state.State.Pages = Math.Max(state.State.Pages, page + 1);
        await state.WriteOrDeactivate(this);
        await records.Add(Id, page, new StoredLines { Lines = lines });
    }

    public Task Finish(StoredFile file)
    {
        state.State.File = file;
        return state.WriteOrDeactivate(this);
    }

    public Task<StoredFile?> Describe() => Task.FromResult(state.State.File);

    public async Task<string[]> Read(int page) =>
        (await records.Read(Id, page))?.Lines ?? throw new NotFoundException($"the file {Id} has been deleted or lost");

    public async Task Delete()
    {
        await records.RemoveAll(Id, state.State.Pages);
        await state.ReadStateAsync(); // the store may have gone back to an older version
        if (state.RecordExists)
            await state.ClearStateAsync();
        DeactivateOnIdle();
    }
}

[GenerateSerializer, Alias("sj.StoredFileState")]
internal sealed class StoredFileState
{
    [Id(0)]
    public int Pages { get; set; }
    [Id(1)]
    public StoredFile? File { get; set; }
}
