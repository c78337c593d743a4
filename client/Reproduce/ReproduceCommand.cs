using System.CommandLine;
using System.Diagnostics;
using SelfJudge.Answering;
using SelfJudge.Answering.Models;
using SelfJudge.Client.SharedOptions;
using SelfJudge.Client.Train;
using SelfJudge.CommandLine;
using SelfJudge.Hosting.Recipes;
using SelfJudge.Hosting.Sessions;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Reproduction;
using SelfJudge.Runs.Folders;
using SelfJudge.World;

namespace SelfJudge.Client.Reproduce;

/// <summary>The paper's tables and figures, on the built-in world.</summary>
internal static class ReproduceCommand
{
    private const int QuickPrompts = 24;

    public static Command Create()
    {
        var known = PaperTables.All.Select(t => t.Id).ToList();
        var what = new Argument<string?>("what")
        {
            Description = "The word all, which is the default without --table and --figure.",
            Arity = ArgumentArity.ZeroOrOne
        };
        var table = new Option<string[]>(
            "--table")
        {
            Description =
            $"A table of the paper: {string.Join(", ", known.Where(k => !k.Contains(' ', StringComparison.Ordinal)))}.",
            AllowMultipleArgumentsPerToken = true
        };
        var figure = new Option<string[]>("--figure")
        {
            Description = "A figure of the paper: 4 or 5.",
            AllowMultipleArgumentsPerToken = true
        };
        var choose = new Option<string[]>(
            "--settings")
        {
            Description =
            $"Instead of tables, run the grid search that chose the recipes' settings, on validation prompts. Name none (for all) or some "
            + $"of {string.Join(", ", SettingGrid.All.Select(g => g.Recipe).Distinct())}.",
            Arity = ArgumentArity.ZeroOrMore,
            AllowMultipleArgumentsPerToken = true
        };
        var seeds = CommonOptions.Seeds("The number of seeds, counted from 1.", 3);
        var quick = new Option<bool>("--quick")
        {
            Description =
            "Run a fortieth of the steps on few prompts. The figures then mean nothing."
        };
        var world = Options.Choice("--world", "The built-in world. All settings were chosen on meadow; harbour tests whether findings hold "
            + "elsewhere.", Options.NamesOf<WorldName>(), $"{BuiltInWorld.Meadow}");
        var settings = CommonOptions.Settings();
        var output = CommonOptions.Out();
        output.Description = "The folder for runs and tables. The default is a fixed one under runs/.";
        var command = new Command("reproduce", "Run the paper's comparisons on a built-in world, and show both sets of "
            + "figures.") { what, table,
            figure, choose, seeds, quick, world, settings, output };
        command.SetAction((parse, cancellation) =>
        {
            var ids = (parse.GetValue(table) ?? []).Concat((parse.GetValue(figure) ?? []).Select(f => $"figure {f}")).ToList();
            if (parse.GetValue(what) is { } word && (word != "all" || ids.Count > 0))
                throw new UserError($"'{word}': say all, or name tables and figures with --table and --figure");
            if (ids.Find(id => !known.Contains(id)) is { } unknown)
            {
                var asked = unknown.StartsWith("figure", StringComparison.Ordinal) ? $"--figure {unknown[7..]}" : $"--table {unknown}";
                throw new UserError($"{asked}: known are {string.Join(", ", known)}");
            }
            var choosing = parse.GetResult(choose) is not null;
            var named = parse.GetValue(choose) ?? [];
            if (choosing && (ids.Count > 0 || parse.GetValue(what) is not null))
                throw new UserError("--settings makes no tables: leave all, --table and --figure out");
            if (named.FirstOrDefault(n => SettingGrid.All.All(g => g.Recipe != n)) is { } other)
                throw new UserError($"--settings {other}: known are {string.Join(", ", SettingGrid.All.Select(g => g.Recipe).Distinct())}");
            var inWorld = Enum.Parse<WorldName>(parse.GetValue(world)!, ignoreCase: true);
            if (choosing && inWorld != WorldName.Meadow)
                throw new UserError($"--settings: no setting is chosen on {parse.GetValue(world)}; leave --world out");
            if (parse.GetValue(quick))
                Console.WriteLine("--quick: a fortieth of the steps; its figures mean nothing");
            // One folder by default, so that a second call goes on with the first one's runs.
            var root = OutputPlace.Folder(parse.GetValue(output)
                ?? Path.Combine(RunNames.Root, (choosing ? "settings" : "reproduce")
                + (inWorld == WorldName.Meadow ? "" : $"-{parse.GetValue(world)}") + (parse.GetValue(quick) ? "-quick" : "")));
            RunMarker.Check(new RunFolder(root), RunMarker.Runs);
            // What a run leaves is measured on one kind of prompts: those of settings stay apart from those of tables.
            var stages = new StageRuns(choosing ? Path.Combine(root, "validation") : root, parse.GetValue(quick),
                parse.GetValue(settings) ?? [], inWorld, ShippedRecipes.Load);
            var prompts = parse.GetValue(quick) ? QuickPrompts : 0;
            var count = parse.GetValue(seeds);
            async Task<int> Execute(IReadOnlyList<StageRun> plan, string purpose)
            {
                RunMarker.Claim(new RunFolder(root), RunMarker.Runs);
                Console.WriteLine($"{plan.Count} runs for {purpose} over {count} {(count == 1 ? "seed" : "seeds")}; "
                    + $"{plan.Count(stages.IsFinished)} are finished");
                return await new StageRunner(stages).Execute(plan, parse.GetValue(CommandLineProgram.Verbose), cancellation);
            }
            if (choosing)
                return Search(new SettingSearch(root, stages, [.. SettingGrid.All.Where(g => named.Length == 0
                    || named.Contains(g.Recipe))],
                    count, prompts), root, Execute);
            List<PaperTable> tables =
                [.. PaperTables.All.Where(t => ids.Count == 0 || ids.Contains(t.Id) || ids.Contains(t.Beside)).Select(t => t.In(inWorld))];
            return Reproduce(new TableRuns(root, stages, tables, count, prompts), tables, root, Execute);
        });
        return command;
    }

    private static async Task<int> Search(SettingSearch search, string root, Func<IReadOnlyList<StageRun>, string, Task<int>> execute)
    {
        if (await execute(search.Plan(), $"{search.Count} settings") is not RunExecutor.Succeeded and var code)
            return code;
        TablesView.Print(search.Write());
        Console.WriteLine($"written to {Path.Combine(root, "settings.md")}");
        return RunExecutor.Succeeded;
    }

    private static async Task<int> Reproduce(TableRuns runs, List<PaperTable> tables, string root,
        Func<IReadOnlyList<StageRun>, string, Task<int>> execute)
    {
        var clock = Stopwatch.StartNew();
        if (await execute(runs.Plan(), $"{(tables.Count == 1 ? "table" : "tables")} {string.Join(", ", tables.Select(t => t.Id))}")
            is not RunExecutor.Succeeded and var code)
            return code;
        var (reproduced, seconds) = runs.Write(name => File.ReadAllText(ShippedRecipes.PathOf(name)));
        TablesView.Print(reproduced);
        Console.WriteLine($"{clock.Elapsed.TotalMinutes:0.0} min, all runs {seconds / 60:0.0} min; figures: "
            + $"{Path.Combine(root, "tables.json")}, report: {Path.Combine(root, "report.html")}");
        return RunExecutor.Succeeded;
    }
}
