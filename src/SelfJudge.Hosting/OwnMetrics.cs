using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using OpenTelemetry.Metrics;
using SelfJudge.Runs.Logs;

namespace SelfJudge.Hosting;

/// <summary>
/// Exports a server's own metrics to Prometheus. An exporter finds meters by name in the whole process, so it would also report those of
/// other servers that run there.
/// </summary>
internal static class OwnMetrics
{
    // The exporter keeps room for two thousand series per instrument unless told otherwise: a hundred megabytes of small
    // objects, which every garbage collection then looks through.
    private const int SeriesPerInstrument = RunInstruments.MostSeries;

    // Every figure of every kind of stage is a stream, and a new one each time that its gauge is renewed.
    private const int MetricStreams = 100_000;

    public static void AddOwnMetrics(this IServiceCollection services, params string[] meters)
    {
        services.AddOpenTelemetry().WithMetrics(metrics =>
            metrics.AddMeter(meters).SetMaxMetricStreams(MetricStreams).AddPrometheusExporter());
        services.ConfigureOpenTelemetryMeterProvider((provider, metrics) =>
        {
            var own = provider.GetRequiredService<IMeterFactory>();
            metrics.AddView(instrument => instrument.Meter.Scope is { } scope && scope != own ? MetricStreamConfiguration.Drop
                : new MetricStreamConfiguration { CardinalityLimit = SeriesPerInstrument });
        });
    }
}
