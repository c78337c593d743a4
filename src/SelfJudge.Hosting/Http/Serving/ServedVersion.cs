using SelfJudge.Answering.Models;
using SelfJudge.Answering.Replies;
using SelfJudge.Modeling.Tokenizers;

namespace SelfJudge.Hosting;

/// <summary>A model that answers a batch, or under a served name.</summary>
/// <param name="Samples">The size of its tournaments, unless a request names another.</param>
internal sealed record BatchModel(string Name, SubmittedModel Model, int Samples)
{
    /// <summary>The folder of its run or model, or its name on the hub; null unless it is served.</summary>
    public string? Source { get; init; }

    /// <summary>The name of the run or folder that made its weights; null unless it is served.</summary>
    public string? Run { get; init; }
}

/// <summary>What answers under a name from one switch to the next. A request keeps its version to its end.</summary>
internal sealed class ServedVersion(BatchModel model, IGrainFactory grains) : IDisposable
{
    private PromptEncoder? _encoder;
    private int _requests;

    public BatchModel Model => model;

    public ModelClient Client { get; } = new(grains, model.Model);

    public IEnumerable<string> Ids => Client.Parts.Select(part => part.Id);

    public bool IsIdle => Volatile.Read(ref _requests) == 0;

    /// <summary>Loads it on every host.</summary>
    public async Task Open()
    {
        // Now, so that the first chat does not wait for it.
        _ = Client.Format;
        await Client.Open();
    }

    /// <param name="loaded">Some templates write this date.</param>
    public PromptEncoder Encoder(DateTimeOffset loaded) => _encoder ??= model.Model.Encoder(loaded)!;

    public void Enter() => Interlocked.Increment(ref _requests);

    public void Leave() => Interlocked.Decrement(ref _requests);

    public void Dispose() => Client.Dispose();
}
