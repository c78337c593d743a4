using System.Collections.Concurrent;

namespace SelfJudge.Hosting.Clustering;

/// <summary>
/// Lets jobs be read and deleted when the store has no room even for an entry of the grain directory. Other silos
/// cannot find such an activation and may make their own, so it ends after one call. Its state's version guards writes.
/// </summary>
internal sealed class UnlistedGrains : IIncomingGrainCallFilter
{
    private static readonly string[] Kinds =
        ["batch", "batch-list", "stored-file", "run", "running-runs", "cluster", "management", "serving"];

    private readonly ConcurrentDictionary<GrainId, bool> _grains = new();

    public static bool Allows(GrainId grain) => Kinds.Contains($"{grain.Type}");

    public GrainAddress Add(GrainAddress address)
    {
        _grains[address.GrainId] = true;
        return address;
    }

    public async Task Invoke(IIncomingGrainCallContext context)
    {
        var isUnlisted = _grains.TryRemove(context.TargetId, out _);
        try
        {
            await context.Invoke();
        }
        finally
        {
            if (isUnlisted)
                context.TargetContext.Deactivate(new(DeactivationReasonCode.ApplicationRequested, "the store is full"));
        }
    }
}
