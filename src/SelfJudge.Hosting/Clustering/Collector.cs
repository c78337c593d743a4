namespace SelfJudge.Hosting.Clustering;

/// <summary>The receiver of traces. Calls between grains carry a trace along only if there is one, since that costs time.</summary>
internal static class Collector
{
    public static bool IsNamed { get; } = Has("OTEL_EXPORTER_OTLP_ENDPOINT") || Has("OTEL_EXPORTER_OTLP_TRACES_ENDPOINT");

    private static bool Has(string variable) => !string.IsNullOrEmpty(Environment.GetEnvironmentVariable(variable));
}
