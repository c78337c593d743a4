using System.Collections.Concurrent;
using System.Globalization;
using Microsoft.AspNetCore.Http;
using SelfJudge.Answering;
using SelfJudge.Answering.Models;
using SelfJudge.Answering.Replies;
using SelfJudge.Modeling.Tokenizers;

namespace SelfJudge.Hosting;

/// <summary>A model that answers a batch.</summary>
/// <param name="Samples">The size of its tournaments, unless a request names another.</param>
internal sealed record BatchModel(string Name, SubmittedModel Model, int Samples);

/// <summary>The models that answer over HTTP, by name.</summary>
internal sealed class ServedModels : IDisposable
{
    private readonly OrderedDictionary<string, (SubmittedModel Model, int Samples)> _models = [];
    private readonly ConcurrentDictionary<string, CallMeter> _meters = [];
    private readonly ConcurrentDictionary<string, PromptEncoder> _encoders = [];
    private readonly TaskCompletionSource _loaded = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile Dictionary<string, ModelClient>? _clients;

    /// <summary>Finds the models and checks them, without loading any.</summary>
    /// <exception cref="UserError">A model is not there, or a name cannot be used.</exception>
    public ServedModels(ServeOptions options)
    {
        Options = options;
        Kept = options.Keep is { } folder ? new KeptAnswers(Directory.CreateDirectory(folder).FullName) : null;
        foreach (var served in options.Models)
            if (served.Name.Length == 0 || served.Name.Contains('@') || !_models.TryAdd(served.Name,
                (Resolve(served), served.Samples)))
                throw new UserError($"'{served.Name}' cannot name a served model: give each one a name of its own, without @");
    }

    public ServeOptions Options { get; }

    /// <summary>Null if answers are not kept.</summary>
    public KeptAnswers? Kept { get; }

    /// <summary>The cluster in which the models answer.</summary>
    public IGrainFactory Grains
    {
        get => field ?? throw StillLoading;
        private set;
    }

    /// <summary>Ends when loading has, whether or not it succeeded.</summary>
    public Task Loaded => _loaded.Task;

    public IEnumerable<string> Names => _models.Keys;

    private static ApiException StillLoading =>
        new(StatusCodes.Status503ServiceUnavailable, "the models are still being loaded; try again in a moment");

    /// <summary>The models of a batch, which were found when it was made.</summary>
    public static ServedModels Of(IEnumerable<BatchModel> models)
    {
        var served = new ServedModels(new ServeOptions([]));
        foreach (var (name, model, samples) in models)
            served._models.Add(name, (model, samples));
        return served;
    }

    /// <summary>Loads the models on every host.</summary>
    /// <exception cref="NoModelHostException">The cluster has no model host. Requests succeed once one has joined.</exception>
    public async Task Open(IGrainFactory grains)
    {
        Grains = grains;
        var clients = _models.ToDictionary(m => m.Key, m => new ModelClient(grains, m.Value.Model));
        try
        {
            await Task.WhenAll(clients.Values.Select(client => client.Open()));
            // Now, so that the first chat does not wait for it.
            foreach (var client in clients.Values)
                _ = client.Format;
        }
        finally
        {
            _clients = clients;
            _loaded.TrySetResult();
        }
    }

    /// <summary>Reads NAME or NAME@SAMPLES.</summary>
    /// <returns>The samples are null where the name gives none.</returns>
    public (string Name, ModelClient Client, int? Samples, int Usual) Find(string named)
    {
        var parts = named.Split('@', 2);
        if (!_models.TryGetValue(parts[0], out var served))
            throw new ApiException(StatusCodes.Status404NotFound, $"there is no model '{parts[0]}'; served are {string.Join(", ", Names)}",
                "model", "model_not_found");
        int? samples = parts.Length == 1 ? null : int.TryParse(parts[1], NumberStyles.None, CultureInfo.InvariantCulture, out var count)
            && count is > 0 and <= ServeOptions.MostSamples ? count : throw ApiException.Invalid("model",
                $"write the size of the tournament, up to {ServeOptions.MostSamples}, after @, as in {parts[0]}@8");
        return (parts[0], _clients?[parts[0]] ?? throw StillLoading, samples, served.Samples);
    }

    /// <param name="loaded">When the model was loaded. Some templates write that date.</param>
    public PromptEncoder EncoderOf(SubmittedModel model, DateTimeOffset loaded) =>
        _encoders.GetOrAdd(model.Id, _ => model.Encoder(loaded)!);

    public BatchModel ForBatch(string name) => new(name, _models[name].Model, _models[name].Samples);

    public void Record(string name, TimeSpan latency, bool hasFailed, TimeProvider time) => MeterOf(name, time).Record(latency, hasFailed);

    /// <summary>The requests of the last minute to each model.</summary>
    public CallReport[] Report(TimeProvider time) => [.. Names.Select(name => MeterOf(name, time).Report())];

    public void Dispose()
    {
        foreach (var (_, client) in Interlocked.Exchange(ref _clients, null) ?? [])
            client.Dispose();
    }

    private static SubmittedModel Resolve(ServedModel served)
    {
        var model = NamedModel.Resolve(served.Model, served.Template, served.JudgeTemplate, served.Adapter, null).Uncut()
            .Thinking(served.Thinking).AtStrength(served.Strength).GradedBy(served.Graders);
        model = served.Judge.AppliedTo(model, isNeeded: served.Samples > 1);
        return served.UsesGenerationConfig ? GenerationConfig.AppliedTo(model) : model;
    }

    private CallMeter MeterOf(string name, TimeProvider time) => _meters.GetOrAdd(name, _ => new CallMeter(name, time));
}
