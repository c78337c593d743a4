using System.CommandLine;
using SelfJudge.Answering;
using SelfJudge.Answering.Models;
using SelfJudge.Client.SharedOptions;
using SelfJudge.Client.Train;
using SelfJudge.CommandLine;
using SelfJudge.Hosting;
using SelfJudge.Hosting.Recipes;
using SelfJudge.Hosting.Sessions;
using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Learning;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Folders;

namespace SelfJudge.Client.Demo;

/// <summary>The main job: the whole method on the built-in world.</summary>
internal static class DemoCommand
{
    public static Command Create()
    {
        var seed = CommonOptions.Seed("The seed of the run, or the first of several.");
        var seeds = CommonOptions.Seeds("Repeat the run with this many seeds, and report the mean and its interval.", 1);
        var quick = new Option<bool>("--quick") { Description = "Run a short trial. Its figures are lower." };
        var all = new Option<bool>("--all")
        {
            Description = "Also train the paper's plain JSFT and show both judges. This takes half a minute more."
        };
        var form = new JudgeFormOption();
        var output = CommonOptions.Out();
        var device = new DeviceOptions();
        var command = new Command("demo", "Train a small model from random weights, align it by self-judgment, and report the "
            + "gain.") { seed, seeds,
            quick, all, form.Option, output };
        var onModel = new ModelDemoOptions();
        onModel.AddTo(command);
        device.AddTo(command);
        var pages = new PagesOptions();
        pages.AddTo(command);
        command.SetAction((parse, cancellation) =>
        {
            _ = OutputPlace.Folder(parse.GetValue(output) ?? RunNames.Root);
            var computing = device.Resolve(parse, null);
            var name = parse.GetValue(quick) ? "demo-short" : "demo";
            var verbose = parse.GetValue(CommandLineProgram.Verbose);
            if (parse.GetValue(quick))
                Console.WriteLine("--quick: fewer steps and prompts; its figures are not the demo's");
            if (onModel.IsChosen(parse, seeds, all, form.Option))
                return pages.Serve(parse, server => onModel.Run(parse, parse.GetValue(seed), parse.GetValue(quick), parse.GetValue(output),
                    computing, server, cancellation), cancellation);
            return pages.Serve(parse, server => parse.GetValue(seeds) switch
            {
                var count when parse.GetValue(seed) > ulong.MaxValue - (ulong)count =>
                    throw new UserError($"--seeds {count}: too many seeds to count from --seed {parse.GetValue(seed)}"),
                1 => Run(RecipeOf(parse.GetValue(seed)), parse.GetValue(output), computing, verbose, server, cancellation),
                var count => RunSeeds(RecipeOf, parse.GetValue(seed), count, parse.GetValue(output), computing, verbose, server,
                    cancellation),
            }, cancellation);

            Recipe RecipeOf(ulong seed)
            {
                var recipe = RunRecipe.Load(ShippedRecipes.PathOf(name), null, [], [], [$"seed={seed}", .. form.Settings(parse)]).Recipe;
                return parse.GetValue(all) ? WithPlainJudge(recipe) : recipe;
            }
        });
        return command;
    }

    /// <summary>A recipe with a stage more: the paper's JSFT, with the steps of the recipe's own, beside it.</summary>
    internal static Recipe WithPlainJudge(Recipe recipe)
    {
        var own = recipe.Stages.Single(s => s.Spec.TeachesJudging);
        var plain = own with
        {
            Name = $"{own.Name} plain",
            Rationale = false,
            LossWeights = new PartWeights { PerToken = true },
            Evaluate = false // it shows a judge
        };
        return recipe with { Stages = [.. recipe.Stages.SelectMany(s => s == own ? [own, plain] : new[] { s })] };
    }

    private static Task<int> Run(Recipe recipe, string? output, DeviceChoice device, bool verbose, PagesServer pages,
        CancellationToken cancellation) =>
        RunExecutor.Execute(recipe, RunNames.New(output, recipe.Name), null, device, verbose, cancellation, pages: pages);

    // One after the other: each run has the machine to itself, as a single demo does.
    private static async Task<int> RunSeeds(Func<ulong, Recipe> recipeOf, ulong first, int count, string? output, DeviceChoice device,
        bool verbose, PagesServer pages, CancellationToken cancellation)
    {
        var folder = RunNames.New(output, recipeOf(first).Name, RunMarker.Runs);
        RunMarker.Claim(folder, RunMarker.Runs);
        var root = folder.Path;
        var results = new List<RunResult>();
        for (var seed = first; seed < first + (ulong)count; seed++)
        {
            var path = Path.Combine(root, $"seed-{seed}");
            Console.WriteLine($"seed {seed}, {results.Count + 1} of {count}");
            if (await Run(recipeOf(seed), path, device, verbose, pages, cancellation) is not RunExecutor.Succeeded and var code)
                return code;
            results.Add(RunResult.Load(new RunFolder(path).Result));
        }
        var summary = SeedsResult.Of(results);
        var file = Path.Combine(root, "seeds.json");
        await File.WriteAllTextAsync(file, summary.ToJson(), CancellationToken.None);
        ResultView.Print(summary);
        Console.WriteLine($"figures: {file}");
        return RunExecutor.Succeeded;
    }
}
