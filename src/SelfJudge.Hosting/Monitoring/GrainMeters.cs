using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using Orleans.Metadata;
using SelfJudge.Grains.Monitoring;
using SelfJudge.Grains.Training;

namespace SelfJudge.Hosting;

/// <summary>Records the activations and calls of our grains on this silo.</summary>
internal sealed class GrainMeters(TimeProvider time) : IConfigureGrainContextProvider, IIncomingGrainCallFilter
{
    private const int MostKept = 500;

    private readonly ConcurrentDictionary<IGrainContext, Activation> _active = new(ReferenceEqualityComparer.Instance);
    private readonly ConcurrentQueue<Activation> _ended = [];
    private readonly ConcurrentQueue<GrainView> _failures = [];
    private readonly ConcurrentDictionary<GrainType, CallMeter> _kinds = [];

    public CallReport[] Report() => [.. _kinds.Values.Select(meter => meter.Report())];

    public bool TryGetConfigurator(GrainType grainType, GrainProperties properties,
        [NotNullWhen(true)] out IConfigureGrainContext? configurator)
    {
        var name = properties.Properties.GetValueOrDefault(WellKnownGrainTypeProperties.FullTypeName, "");
        // Looking at the cluster is no work of the cluster.
        var isCounted = name.StartsWith(nameof(SelfJudge), StringComparison.Ordinal) && name != typeof(ClusterViewGrain).FullName;
        var kind = name.Split('.')[^1];
        configurator = isCounted ? new Activations(this, kind, _kinds.GetOrAdd(grainType, new CallMeter(kind, time)), time) : null;
        return isCounted;
    }

    public List<GrainView> Find(GrainQuery query)
    {
        // A link to a prompt's grain is often followed after the grain has ended.
        var grains = query.Outcome is { } outcome ? _failures.Where(grain => grain.Calls[0].Outcome == outcome)
            : query.Key == "" ? _active.Values.Select(activation => activation.View())
            : _active.Values.Concat(_ended).Select(activation => activation.View()).Concat(_failures);
        return [.. grains.Where(grain => (query.Kind == "" || query.Kind == grain.Kind || query.Kind == CallReport.RowOf(grain.Kind))
            && (query.Key == "" || query.Key == grain.Key) && (query.Job == "" || query.Job == GrainActivity.JobOf(grain.Key)))];
    }

    public Task Invoke(IIncomingGrainCallContext context) =>
        _active.TryGetValue(context.TargetContext, out var activation) ? Measure(context, activation) : context.Invoke();

    private static void Keep<T>(ConcurrentQueue<T> latest, T item)
    {
        latest.Enqueue(item);
        if (latest.Count > MostKept)
            latest.TryDequeue(out _);
    }

    private async Task Measure(IIncomingGrainCallContext context, Activation activation)
    {
        var call = activation.Begin(context.MethodName);
        try
        {
            await context.Invoke();
            activation.End(call, CallOutcome.Answered);
        }
        catch (OperationCanceledException)
        {
            activation.End(call, CallOutcome.Cancelled);
            throw;
        }
        catch (Exception e)
        {
            var outcome = Failures.Classify(e).IsTransient || e is StageLeftException ? CallOutcome.Repeated : CallOutcome.Failed;
            Keep(_failures, activation.View() with { IsActive = false, Running = 0, Calls = [activation.End(call, outcome, e.Message)] });
            throw;
        }
    }

    private sealed class Activations(GrainMeters all, string kind, CallMeter meter, TimeProvider time) : IConfigureGrainContext
    {
        public void Configure(IGrainContext context)
        {
            var activation = all._active[context] = new Activation(kind, context.GrainId, meter, time);
            meter.Activate();
            _ = context.Deactivated.ContinueWith(ended =>
            {
                meter.Deactivate();
                activation.IsActive = false;
                all._active.TryRemove(context, out _);
                Keep(all._ended, activation);
            }, TaskScheduler.Default);
        }
    }
}
