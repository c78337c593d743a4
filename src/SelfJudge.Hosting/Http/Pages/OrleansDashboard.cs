using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Orleans.Dashboard;

namespace SelfJudge.Hosting;

/// <summary>Orleans' own dashboard. Setting it up compresses all its files, so that waits for its first visitor.</summary>
internal static class OrleansDashboard
{
    public static void MapDashboardLazily(this IEndpointRouteBuilder app, string prefix)
    {
        var dashboard = new Lazy<RequestDelegate>(() =>
            app.CreateApplicationBuilder().UseRouting().UseEndpoints(routes => routes.MapOrleansDashboard(prefix)).Build());
        app.Map($"{prefix}/{{**rest}}", context =>
        {
            // Access has been checked for this route. Routing would skip a request that has an endpoint already.
            context.SetEndpoint(null);
            return dashboard.Value(context);
        });
    }
}
