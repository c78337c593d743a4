using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using SelfJudge.Abstractions;
using SelfJudge.Answering.Models;
using SelfJudge.Answering.Replies;
using SelfJudge.Hosting.Clustering;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Hosting;

/// <summary>The model of a .NET program, with the silo or the connection to a cluster that it needs.</summary>
internal sealed class ProgramModel(string model, SelfJudgeOptions options, TimeProvider time) : IPairJudge, IAsyncDisposable, IDisposable
{
    private readonly Lock _lock = new();
    private Task<ModelClient>? _opening;
    private bool _isDisposed;
    private ModelClient? _client;
    private SelfJudgeServer? _silo;
    private IHost? _connection;

    /// <summary>Loads the model once. If that fails, the next request tries again.</summary>
    public Task<ModelClient> Open()
    {
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            return _opening is null or { IsFaulted: true } ? _opening = Task.Run(Load) : _opening;
        }
    }

    public async Task<PairJudgment> Judge(IReadOnlyList<Turn> prompt, string first, string second, CancellationToken cancellation) =>
        await (await Open().WaitAsync(cancellation)).Judge(prompt, first, second, cancellation);

    public async ValueTask DisposeAsync()
    {
        lock (_lock)
        {
            if (_isDisposed)
                return;
            _isDisposed = true;
        }
        await (_opening ?? Task.CompletedTask).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Close();
    }

    public void Dispose() => DisposeAsync().AsTask().GetAwaiter().GetResult();

    private async Task<ModelClient> Load()
    {
        await Close();
        var found = NamedModel.Resolve(model, options.Template, options.JudgeTemplate, options.Adapter, option: null).Uncut();
        found = found.AtStrength(options.Strength);
        found = options.Judge.AppliedTo(found.Thinking(options.Thinking), isNeeded: options.Samples > 1);
        found = options.NamedSamples is null ? found.ByDoubt(options.Recall) : found;
        if (options is { Gateway: null, Store: null })
        {
            _silo = SelfJudgeServer.Build(new ServerOptions { ModelHost = options.ModelHost, IsEmbedded = true, LogToConsole = false });
            await _silo.StartAsync();
        }
        else
            _connection = await new ClusterConnection(options.Gateway, options.Store, options.ClusterId,
                options.Credentials ?? UserSecret.Open(), time).Open();
        _client = new ModelClient(_silo?.Grains ?? _connection!.Services.GetRequiredService<IGrainFactory>(), found);
        await _client.Open();
        return _client;
    }

    private async Task Close()
    {
        _client?.Dispose();
        await (_silo?.DisposeAsync() ?? ValueTask.CompletedTask);
        await (_connection?.StopAsync() ?? Task.CompletedTask);
        _connection?.Dispose();
        (_client, _silo, _connection) = (null, null, null);
    }
}
