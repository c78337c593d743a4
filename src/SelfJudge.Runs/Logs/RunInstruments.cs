using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using SelfJudge.Modeling.Hosting;

namespace SelfJudge.Runs.Logs;

/// <summary>Publishes the latest metrics of every running stage as gauges, named as in metrics.jsonl, along with the model host's
/// activity.</summary>
public sealed class RunInstruments : IDisposable
{
    public const string MeterName = "SelfJudge.Actors";

    /// <summary>How many series of one gauge an exporter must have room for.</summary>
    internal const int MostSeries = 200;

    private readonly Meter _meter;
    private readonly IMeterFactory? _meters;
    private readonly HashSet<(string Run, string Stage)> _exported = [];
    private Meter _gauges;
    private readonly ConcurrentDictionary<string, ConcurrentDictionary<(string Run, string Stage), double>> _values =
        new(StringComparer.Ordinal);

    public RunInstruments(IModelHost? host = null)
        : this(host, null)
    {
    }

    /// <param name="meters">That of the silo whose figures these are.</param>
    internal RunInstruments(IModelHost? host, IMeterFactory? meters)
    {
        _meter = NewMeter(meters);
        _meters = meters;
        _gauges = NewMeter(meters);
        if (host is null)
            return;
        Count("sampled_tokens", () => host.Status.Totals.SampledTokens, "Tokens that the model host has sampled.");
        Count("judged_tokens", () => host.Status.Totals.JudgedTokens, "Tokens that the model host has read as a judge.");
        Count("trained_tokens", () => host.Status.Totals.TrainedTokens, "Tokens that the model host has trained on.");
        Count("sampling_seconds", () => host.Status.Totals.SamplingSeconds, "Time that the model host has spent sampling.");
        Count("judging_seconds", () => host.Status.Totals.JudgingSeconds, "Time that the model host has spent judging.");
        Count("training_seconds", () => host.Status.Totals.TrainingSeconds, "Time that the model host has spent training.");
        _meter.CreateObservableGauge("model_host/queue_length", () => host.Status.QueueLength,
            description: "Requests that wait for the model host.");

        void Count<T>(string name, Func<T> total, string help)
            where T : struct => _meter.CreateObservableCounter($"model_host/{name}", total, description: help);
    }

    /// <summary>Sets the figures of a stage's last step.</summary>
    public void Record(string run, string stage, IReadOnlyDictionary<string, double> figures)
    {
        lock (_exported)
        {
            if (_exported.Count >= MostSeries && !_exported.Contains((run, stage)))
                RenewGauges();
            _exported.Add((run, stage));
            foreach (var (name, value) in figures)
            {
                if (!_values.ContainsKey(name))
                    AddGauge(name);
                _values[name][(run, stage)] = value;
            }
        }
    }

    /// <summary>Forgets a run's figures.</summary>
    public void Forget(string run)
    {
        foreach (var series in _values.Values)
            foreach (var key in series.Keys.Where(k => k.Run == run))
                series.TryRemove(key, out _);
    }

    public void Dispose()
    {
        _meter.Dispose();
        _gauges.Dispose();
    }

    /// <summary>A meter that ends with its owner. Its scope tells the silos of one process apart.</summary>
    internal static Meter NewMeter(IMeterFactory? meters) => new(new MeterOptions(MeterName) { Scope = meters });

    // OpenTelemetry keeps a place for every series that it has seen, until the series' meter ends.
    private void RenewGauges()
    {
        _exported.IntersectWith(_values.Values.SelectMany(series => series.Keys));
        _gauges.Dispose();
        _gauges = NewMeter(_meters);
        foreach (var name in _values.Keys)
            AddGauge(name);
    }

    private void AddGauge(string name)
    {
        var series = _values.GetOrAdd(name, _ => new());
        _gauges.CreateObservableGauge(name, () =>
            series.Select(v =>
                new Measurement<double>(v.Value, KeyValuePair.Create<string, object?>("run", v.Key.Run),
                KeyValuePair.Create<string, object?>("stage", v.Key.Stage))), description: $"The last step's {name}, as in metrics.jsonl.");
    }
}
