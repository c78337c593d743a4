using Microsoft.Extensions.DependencyInjection;

namespace SelfJudge.Grains.Placement;

/// <summary>
/// Sends a model host's grains to the newer silo that has taken its name. If some stayed here, one host would load a
/// model, and the other would be asked for it.
/// </summary>
internal sealed class DisplacedHostFilter(IServiceProvider services, ILocalSiloDetails silo) : IIncomingGrainCallFilter
{
    // Orleans makes its call filters before its membership.
    private IClusterMembershipService Membership => field ??= services.GetRequiredService<IClusterMembershipService>();

    public Task Invoke(IIncomingGrainCallContext context)
    {
        if (context.Grain is not Grain grain || !ModelHostSilo.IsDisplaced(silo.SiloAddress, Membership.CurrentSnapshot)
            || !grain.GetType().IsDefined(typeof(OnModelHostAttribute), inherit: false))
            return context.Invoke();
        // If it only ended, callers that remember this silo would activate it here again.
        context.TargetContext.Migrate([]);
        throw new SiloUnavailableException($"a newer silo has taken the place of {silo.Name}");
    }
}
