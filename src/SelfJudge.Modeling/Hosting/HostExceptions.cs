namespace SelfJudge.Modeling.Hosting;

/// <summary>The queue is full. Back off and try again.</summary>
public sealed class HostBusyException(string host, int capacity)
    : InvalidOperationException(
        $"model host {host} has {capacity} requests waiting and takes no more for now; try again later, or raise its queue capacity");

/// <summary>A request names a model that the host has not loaded.</summary>
public sealed class UnknownModelException(string host, string model)
    : InvalidOperationException($"model host {host} has no model '{model}'; load it first");

/// <summary>Some members of a cohort did not arrive in time.</summary>
public sealed class CohortIncompleteException(string key, int arrived, int size, TimeSpan waited)
    : TimeoutException($"only {arrived} of the {size} requests of cohort '{key}' arrived within {waited.TotalSeconds:0} s");
