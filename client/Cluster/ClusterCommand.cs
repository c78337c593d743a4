using System.CommandLine;
using SelfJudge.Abstractions;
using SelfJudge.Client.SharedOptions;
using SelfJudge.Hosting;
using SelfJudge.Hosting.Sessions;

namespace SelfJudge.Client.Cluster;

/// <summary>What a cluster consists of, and how it is.</summary>
internal static class ClusterCommand
{
    public static Command Create() => new("cluster", "Start a cluster, look at it, and stop it.")
    {
        ClusterUpCommand.Create(), LocalClusterCommands.Add(), LocalClusterCommands.Remove(), Status(), ClusterTop.Create(),
        ClusterServeCommand.Create(), LocalClusterCommands.Logs(), LocalClusterCommands.Down(),
    };

    private static Command Status()
    {
        var cluster = new ClusterChoice(ClusterChoice.LocalByDefault);
        var json = new JsonOption();
        var command = new Command("status", "List a cluster's silos, their state, its jobs and its pages.") { json };
        cluster.AddTo(command);
        command.SetAction(async (parse, cancellation) =>
        {
            var address = cluster.OrLocal(parse);
            await using var session = await Session.Connect(address);
            var hosts = (await session.Grains.GetGrain<IModelHostsGrain>(0).GetStates())
                .Where(h => LocalCluster.State?.Removed.Contains(h.Silo) != true).ToLookup(h => h.Silo);
            var members = await session.Grains.GetGrain<IManagementGrain>(0).GetHosts(onlyActive: true, cancellation);
            var silos = members.Keys.Select(s => $"{s.Endpoint}").ToList();
            var processes = address.IsLocal ? LocalCluster.Require().Silos : [];
            var jobs = Array.FindAll(await JobSummary.List(session.Grains), job => job.IsActive);
            var pages = address.PageOf("/cluster");
            var view = await session.Grains.GetGrain<IClusterViewGrain>(0).Look();
            var warnings = view.NameClashes.Append(view.StoreProblem).OfType<string>();
            if (parse.GetValue(json))
            {
                JsonOption.Print(new { silos, Hosts = hosts.SelectMany(h => h), processes, jobs, pages, warnings });
                return;
            }

            // A host whose silo has ended is still missed, unless it was removed.
            var rows = from silo in silos.Union(hosts.Select(h => h.Key))
                       from host in hosts[silo].DefaultIfEmpty()
                       let displaced = view.Silos.FirstOrDefault(seen => seen.Address == silo && seen.HasModelHost)
                       select host is null && displaced is not null ? [silo, displaced.Name, "unused", "", "", "", ""]
                           : Row(silo, host, processes.FirstOrDefault(process => process.Address == silo));
            Tables.Print(["silo", "name", "state", "device", "queue", "process", "restarts"],
                rows.OrderBy(row => row[1], StringComparer.Ordinal));
            foreach (var host in hosts.SelectMany(h => h).Where(host => host.Versions.Count > 0))
                Console.WriteLine($"{host.Name} has {string.Join(", ", host.Versions.Select(v => $"{v.Key} version {v.Value}"))}");
            foreach (var warning in warnings)
                Console.WriteLine($"warning: {warning}");
            Console.WriteLine(jobs.Length == 0 ? "no job is active" : "active jobs:");
            foreach (var job in jobs)
                Console.WriteLine($"  {job.Id}: {job.Activity}, {job.Done}/{job.Total}"
                    + (job.Waiting is null ? "" : $", {job.Waiting}"));
            if (pages is not null)
                Console.WriteLine($"pages: {pages}");
        });
        return command;
    }

    private static string[] Row(string silo, ModelHostStatus? host, LocalSilo? process) =>
    [
        silo, host?.Name ?? "coordinator", $"{host?.State ?? ModelHostState.Healthy}".ToLowerInvariant(), host?.Device ?? "",
        $"{host?.QueueLength}", $"{process?.ProcessId}", $"{process?.Restarts}",
    ];
}
