using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using SelfJudge.Abstractions;
using SelfJudge.Hosting.Access;

namespace SelfJudge.Hosting;

/// <summary><c>/hosts</c>: the cluster's model hosts, and how each of them is.</summary>
internal static class HostsEndpoint
{
    public static void MapHosts(this WebApplication app, ServerOptions options) => app.MapGet("/hosts", async (IGrainFactory grains) =>
        Results.Json((await grains.GetGrain<IModelHostsGrain>(0).GetStates()).Select(h => new
        {
            name = h.Name,
            state = $"{h.State}".ToLowerInvariant(),
            silo = h.Silo,
            device = h.Device,
            queue_length = h.QueueLength,
            last_batch_finished_seconds_ago = h.SinceLastBatch?.TotalSeconds,
            versions = h.Versions,
        }))).Needs(AccessRole.Look, options);
}
