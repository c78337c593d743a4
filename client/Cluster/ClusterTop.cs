using System.CommandLine;
using SelfJudge.Client.SharedOptions;
using SelfJudge.CommandLine;
using SelfJudge.Hosting;
using SelfJudge.Hosting.Sessions;
using SelfJudge.Runs.Reporting;
using Spectre.Console;
using Spectre.Console.Rendering;

namespace SelfJudge.Client.Cluster;

/// <summary><c>cluster top</c>: the essence of the cluster's page in a terminal.</summary>
internal static class ClusterTop
{
    private const int EventsShown = 3;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    public static Command Create()
    {
        var cluster = new ClusterChoice(ClusterChoice.LocalByDefault);
        var json = new JsonOption();
        var once = new Option<bool>("--once") { Description = "Print one view and return, as it does into a file or a pipe." };
        var command = new Command("top", "Show what the cluster's devices, grains and jobs are doing, until Ctrl-C.") { once, json };
        cluster.AddTo(command);
        command.SetAction(async (parse, cancellation) =>
        {
            Termination.IsExplained = true; // nothing but the watching stops
            await using var session = await Session.Connect(cluster.OrLocal(parse));
            var viewer = session.Grains.GetGrain<IClusterViewGrain>(0);
            var first = await viewer.Look();
            if (parse.GetValue(json))
                JsonOption.Print(first);
            else if (parse.GetValue(once) || !AnsiConsole.Profile.Capabilities.Interactive)
                AnsiConsole.Write(Draw(first));
            else
                await AnsiConsole.Live(Draw(first)).Cropping(VerticalOverflowCropping.Bottom).StartAsync(async live =>
                {
                    while (!cancellation.IsCancellationRequested)
                    {
                        live.UpdateTarget(Draw(await viewer.Look()));
                        await Task.Delay(Period, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                    }
                });
        });
        return command;
    }

    public static IRenderable Draw(ClusterView view)
    {
        var silos = Tables.Of("silo", "state", "device", "tokens/s", "sample", "judge", "train", "queue");
        foreach (var silo in view.Silos)
            silos.Add(silo.Report?.Host is not { } host ? [silo.Name.Split(' ')[0], Word(silo.State)]
                : [silo.Name, Word(silo.State), host.Device, $"{silo.TokensPerSecond:N0}", Share(silo.Mean(s => s.Sampling)),
                    Share(silo.Mean(s => s.Judging)), Share(silo.Mean(s => s.Training)), $"{host.QueueLength}"]);
        var jobs = Tables.Of("job", "progress", "left", "prompts/s");
        foreach (var job in view.Jobs.Where(job => job.IsActive))
            jobs.Add(job.Name, $"{(job.Kind == JobKind.Run ? job.Activity : "prompt")} {job.Done:N0}/{job.Total:N0}",
                job.SecondsLeft is { } left ? Duration.Text(left) : "", $"{view.Rates.FirstOrDefault(r => r.Job == job.Id)?.Prompts:0.0}");
        var kinds = Tables.Of("grain", "active", "calls/s", "p95, s", "failures");
        foreach (var kind in CallReport.ForPeople(view.Grains))
            kinds.Add(kind.Name, $"{kind.Active:N0}", $"{kind.CallsPerSecond:0.0}", $"{kind.P95Seconds:0.000}", $"{kind.Failures:N0}");
        return new Rows([new Text(view.Conclusion), .. new[] { silos, jobs, kinds }.Where(table => table.Rows.Count > 0),
            .. view.Events.Take(EventsShown).Select(e => new Text($"{e.At.ToLocalTime():HH:mm:ss} {e.Title}"))]);
    }

    private static string Word(SiloState state) => $"{state}".ToLowerInvariant();

    private static string Share(double share) => $"{100 * share:0}%";
}
