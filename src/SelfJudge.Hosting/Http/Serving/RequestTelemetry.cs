using System.Diagnostics;
using System.Diagnostics.Metrics;
using Microsoft.AspNetCore.Http;

namespace SelfJudge.Hosting;

/// <summary>The instruments of OpenTelemetry's conventions for generative AI, with the buckets that those advise.</summary>
internal sealed class RequestInstruments(IMeterFactory meters)
{
    public const string Name = "SelfJudge.Requests";

    public Histogram<double> Duration { get; } = Of(meters, "gen_ai.server.request.duration", "s", "The time of a whole request.",
        [.. Enumerable.Range(0, 14).Select(i => 0.01 * (1 << i))]);

    public Histogram<double> TimeToFirstToken { get; } = Of(meters, "gen_ai.server.time_to_first_token", "s",
        "The time to the first event of a stream.", [0.001, 0.005, 0.01, 0.02, 0.04, 0.06, 0.08, 0.1, 0.25, 0.5, 0.75, 1, 2.5, 5, 7.5, 10]);

    public Histogram<double> TimePerOutputToken { get; } = Of(meters, "gen_ai.server.time_per_output_token", "s",
        "The time per token of a stream after its first.", [0.01, 0.025, 0.05, 0.075, 0.1, 0.15, 0.2, 0.3, 0.4, 0.5, 0.75, 1, 2.5]);

    public Histogram<double> Tokens { get; } = Of(meters, "gen_ai.client.token.usage", "{token}", "The tokens of a request.",
        [.. Enumerable.Range(0, 14).Select(i => (double)(1 << 2 * i))]);

    private static Histogram<double> Of(IMeterFactory meters, string name, string unit, string description, double[] buckets) =>
        meters.Create(Name).CreateHistogram(name, unit, description, null,
            new InstrumentAdvice<double> { HistogramBucketBoundaries = buckets });
}

/// <summary>Measures one request, and is its span. Neither holds any text of the request.</summary>
internal sealed class RequestTelemetry : IDisposable
{
    public const string Operation = "gen_ai.operation.name";

    private static readonly ActivitySource Source = new(RequestInstruments.Name);

    private readonly RequestInstruments _instruments;
    private readonly TimeProvider _time;
    private readonly long _began;
    private readonly Activity? _span;
    private TagList _tags;
    private double? _first;

    public RequestTelemetry(RequestInstruments instruments, string operation, HttpRequest request, TimeProvider time)
    {
        _instruments = instruments;
        _time = time;
        _began = time.GetTimestamp();
        _tags = new TagList { { Operation, operation }, { "gen_ai.provider.name", "selfjudge" } };
        _ = ActivityContext.TryParse(request.Headers.TraceParent, request.Headers.TraceState, isRemote: true, out var parent);
        // The framework's own span is not exported, so it must not become the parent.
        Activity.Current = null;
        _span = Source.StartActivity(operation, ActivityKind.Server, parent, _tags);
    }

    public string? Model { get; set; }
    public string? Error { get; set; }
    public (int Input, int Output)? Tokens { get; set; }

    private double Seconds => _time.GetElapsedTime(_began).TotalSeconds;

    public void FirstToken() => _first = Seconds;

    public void Dispose()
    {
        if (Model is not null)
            _tags.Add("gen_ai.request.model", Model);
        if (Error is not null)
            _tags.Add("error.type", Error);
        _instruments.Duration.Record(Seconds, _tags);
        if (Error is null && Tokens is var (input, output))
        {
            _instruments.Tokens.Record(input, [.. _tags, new("gen_ai.token.type", "input")]);
            _instruments.Tokens.Record(output, [.. _tags, new("gen_ai.token.type", "output")]);
            if (_first is { } first)
                _instruments.TimeToFirstToken.Record(first, _tags);
            if (_first is not null && output > 1)
                _instruments.TimePerOutputToken.Record((Seconds - _first.Value) / (output - 1), _tags);
        }
        if (_span is null)
            return;
        _span.DisplayName = $"{_span.OperationName} {Model}".TrimEnd();
        _span.SetTag("gen_ai.request.model", Model).SetTag("error.type", Error).SetTag("gen_ai.usage.input_tokens", Tokens?.Input)
            .SetTag("gen_ai.usage.output_tokens", Tokens?.Output).SetStatus(Error is null ? default : ActivityStatusCode.Error).Dispose();
    }
}
