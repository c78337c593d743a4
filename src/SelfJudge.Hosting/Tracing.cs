using Microsoft.Extensions.DependencyInjection;
using OpenTelemetry.Resources;
using OpenTelemetry.Trace;
using SelfJudge.Hosting.Clustering;
using SelfJudge.Modeling.Hosting;

namespace SelfJudge.Hosting;

/// <summary>Exports the traces of requests to served models by OTLP, if OpenTelemetry's variables name a collector.</summary>
internal static class Tracing
{
    public static void AddRequestTraces(this IServiceCollection services)
    {
        if (Collector.IsNamed)
            services.AddOpenTelemetry().ConfigureResource(resource => resource.AddService("selfjudge").AddEnvironmentVariableDetector())
                .WithTracing(traces => traces.AddSource(RequestInstruments.Name, "Microsoft.Orleans.*", BatchSpans.SourceName)
                    .SetSampler(new ParentBasedSampler(new RequestsOnly())).AddOtlpExporter());
    }

    // Silos call each other all the time, and a run makes millions of calls.
    private sealed class RequestsOnly : Sampler
    {
        public override SamplingResult ShouldSample(in SamplingParameters samplingParameters) =>
            new(samplingParameters.Tags?.Any(tag => tag.Key == RequestTelemetry.Operation) == true);
    }
}
