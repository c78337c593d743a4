using System.CommandLine;
using SelfJudge.Answering;
using SelfJudge.Answering.Models;
using SelfJudge.CommandLine;
using SelfJudge.Hosting;
using SelfJudge.Hosting.Sessions;
using SelfJudge.Preferences.Settings;

namespace SelfJudge.Client.SharedOptions;

/// <summary>Serves the pages while a command works, and <c>ui</c>, which does nothing else.</summary>
internal sealed class PagesOptions
{
    private readonly Option<bool> _keep = new("--keep") { Description = "Keep the pages up when the run has ended, until Ctrl-C." };
    private readonly Option<bool> _open = new("--open") { Description = "Open the pages in a browser." };
    private readonly Option<int> _port = Options.Number("--port",
        new SettingAttribute("The port of the pages. If it is taken, the next free one is used.") { AtLeast = 0, AtMost = ushort.MaxValue },
        PagesServer.DefaultPort);

    public static Command Ui()
    {
        var own = new PagesOptions();
        var folders = new Argument<string[]>("folders") { Description = "Further runs, or folders of runs, to show beside your own." };
        var command = new Command("ui", "Show runs in a browser.") { folders, own._open, own._port };
        command.SetAction(async (parse, cancellation) =>
        {
            var named = parse.GetValue(folders) ?? [];
            if (named.FirstOrDefault(folder => !Directory.Exists(folder)) is { } missing)
                throw new UserError($"{missing}: there is no such folder");
            await using var pages = await own.Start(parse, named);
            await Keep(pages, cancellation);
        });
        return command;
    }

    public void AddTo(Command command) => Array.ForEach<Option>([_keep, _open, _port], command.Add);

    /// <summary>Returns the exit code of the work.</summary>
    public async Task<int> Serve(ParseResult parse, Func<PagesServer, Task<int>> work, CancellationToken cancellation)
    {
        await using var pages = await Start(parse, []);
        var code = await work(pages);
        if (parse.GetValue(_keep) && !cancellation.IsCancellationRequested)
            await Keep(pages, cancellation);
        return code;
    }

    private static async Task Keep(PagesServer pages, CancellationToken cancellation)
    {
        await using var hosts = new LazySession(null, DeviceChoice.Default, verbose: false);
        pages.Catalog.OpenHosts = hosts.Grains;
        Console.WriteLine($"pages at {PageKey.Link(pages.Address)} until Ctrl-C");
        await Task.Delay(Timeout.Infinite, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task<PagesServer> Start(ParseResult parse, string[] folders)
    {
        var pages = await PagesServer.Start([RunNames.Root, .. folders], parse.GetValue(_port), TimeProvider.System);
        if (parse.GetValue(_open))
            Browser.Open(PageKey.Link(pages.Address));
        return pages;
    }
}
