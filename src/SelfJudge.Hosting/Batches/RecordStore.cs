using Microsoft.Extensions.DependencyInjection;
using Orleans.Providers;
using Orleans.Serialization;
using Orleans.Storage;
using SelfJudge.Abstractions;
using SelfJudge.Hosting.Clustering;

namespace SelfJudge.Hosting;

/// <summary>Some lines of a stored file, or the one line of a batch's result.</summary>
[GenerateSerializer, Alias("sj.StoredLines")]
internal sealed class StoredLines
{
    [Id(0)]
    public string[] Lines { get; set; } = [];

    /// <summary>Whether the result is an error.</summary>
    [Id(1)]
    public bool HasFailed { get; set; }

    /// <summary>How a prompt's result came about. It stands apart from the result, which is the same on any cluster.</summary>
    [Id(2)]
    public PromptSpan[]? Timeline { get; set; }
}

/// <summary>
/// Records that are written once, in the cluster's storage. So a batch needs no shared folder, and no silo holds it in memory.
/// </summary>
internal sealed class RecordStore(IServiceProvider services)
{
    public const string Kind = IBulkRemoval.Records;

    // Few enough for SQLite's reserve, because a transaction needs room for all pages that it changes.
    private const int RemovedAtOnce = 128;

    private const int CountedAtOnce = 2048;

    private readonly SqliteRecords? _table = services.GetService<SqliteRecords>();
    private readonly Serializer _serializer = services.GetRequiredService<Serializer>();

    private IGrainStorage Storage => services.GetRequiredKeyedService<IGrainStorage>(ProviderConstants.DEFAULT_STORAGE_PROVIDER_NAME);

    /// <summary>Null if there is no such record.</summary>
    public async Task<StoredLines?> Read(string owner, int number) =>
        _table?.Read(owner, number) is { } bytes ? _serializer.Deserialize<StoredLines>(bytes)
        : _table is not { HasEarlier: false } && (await Find(owner, number)).State is { Lines.Length: > 0 } found ? found : null;

    /// <summary>Writes a record unless another writer was first. Returns the record that stands.</summary>
    public async Task<StoredLines> Add(string owner, int number, StoredLines record) =>
        await (_table?.Add(owner, number, _serializer.SerializeToArray(record)) ?? AddAsState(owner, number, record)) ? record
            : await Read(owner, number) ?? throw new StoreException($"a record of {owner} has just been lost");

    private async Task<bool> AddAsState(string owner, int number, StoredLines record)
    {
        try
        {
            await Storage.WriteStateAsync(Kind, IdOf(owner, number), new GrainState<StoredLines>(record));
            return true;
        }
        catch (InconsistentStateException)
        {
            return false;
        }
    }

    /// <summary>Whether the store has dropped one of an owner's first records for room, as only Redis does.</summary>
    public async Task<bool> HasEvicted(string owner, int count)
    {
        if (Storage is RedisStates redis)
            foreach (var numbers in Enumerable.Range(0, count).Chunk(CountedAtOnce))
                if (await redis.Count(Kind, numbers.Select(number => IdOf(owner, number))) < numbers.Length)
                    return true;
        return false;
    }

    /// <summary>Removes an owner's records whose numbers are below a count.</summary>
    public async Task RemoveAll(string owner, int count)
    {
        foreach (var numbers in Enumerable.Range(0, count).Chunk(RemovedAtOnce))
        {
            await (_table?.Remove(owner, numbers[0], numbers[^1]) ?? Task.CompletedTask);
            await (Storage is IBulkRemoval storage ? storage.Remove(Kind, numbers.Select(number => IdOf(owner, number)))
                : Task.WhenAll(numbers.Select(number => RemoveState(owner, number))));
        }
    }

    private async Task RemoveState(string owner, int number)
    {
        if (_table is not { HasEarlier: false } && await Find(owner, number) is { State.Lines.Length: > 0 } found)
            await Storage.ClearStateAsync(Kind, IdOf(owner, number), found);
    }

    private static GrainId IdOf(string owner, int number) => GrainId.Create(Kind, $"{owner}/{number}");

    private async Task<GrainState<StoredLines>> Find(string owner, int number)
    {
        var state = new GrainState<StoredLines>(new StoredLines());
        await Storage.ReadStateAsync(Kind, IdOf(owner, number), state);
        return state;
    }
}
