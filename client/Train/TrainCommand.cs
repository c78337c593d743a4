using System.CommandLine;
using SelfJudge.Answering;
using SelfJudge.Answering.Models;
using SelfJudge.Client.SharedOptions;
using SelfJudge.CommandLine;
using SelfJudge.Hosting.Recipes;
using SelfJudge.Hosting.Sessions;
using SelfJudge.Preferences.Recipes;

namespace SelfJudge.Client.Train;

/// <summary>A run as its recipe says.</summary>
internal static class TrainCommand
{
    public static Command Create()
    {
        var recipe = new OptionOrArgument("recipe", "A recipe file, or a name from 'recipes list'.");
        var model = new Option<string?>("--model")
        {
            Description = "The model to start from: a Hugging Face folder, or a run that trained all weights. "
                + "It replaces the recipe's model.path.",
        };
        var data = new Option<string[]>("--data")
        {
            Description =
            "Preference data, files or folders, in place of the data that the recipe names.",
            AllowMultipleArgumentsPerToken = true
        };
        var form = new JudgeFormOption(hasProbe: true);
        var feedback = new FeedbackOptions();
        var columns = CommonOptions.Columns();
        var settings = CommonOptions.Settings();
        var output = CommonOptions.Out();
        var cluster = new ClusterChoice();
        var detach = new Option<bool>("--detach")
        {
            Description = "Hand the run to the cluster, print how to follow it, and exit."
        };
        var device = new DeviceOptions();
        var command = new Command("train", "Run a recipe.") { recipe.Argument, recipe.Option, model, data, form.Option, columns,
            settings, output, detach };
        feedback.AddTo(command);
        command.Add(ThinkingOption.Create());
        cluster.AddTo(command);
        device.AddTo(command);
        var pages = new PagesOptions();
        pages.AddTo(command);
        command.SetAction(async (parse, cancellation) =>
        {
            var named = recipe.Of(parse);
            _ = OutputPlace.Folder(parse.GetValue(output) ?? RunNames.Root);
            RunNames.CheckNew(parse.GetValue(output));
            var called = cluster.Resolve(parse);
            if (called is null && parse.GetValue(detach))
                throw new UserError("--detach hands the run to a cluster: name one by --cluster; without one this process executes it");
            var computing = device.Resolve(parse, called);
            RecipeOverrides own = [.. form.Settings(parse), .. ThinkingOption.Settings(parse),
                .. CommonOptions.SettingsWith(parse.GetValue(settings), parse.GetValue(columns))];
            var graded = feedback.Resolve(parse).Before(own, called,
                all => RunRecipe.Read(named, parse.GetValue(model), parse.GetValue(data) ?? [], [], all));
            var (resolved, read) = RunRecipe.Load(named, parse.GetValue(model), parse.GetValue(data) ?? [], [], graded);
            RunPreflight.NoteRevision(named, own);
            if (called is null)
                await RunPreflight.CheckMemory(resolved, read, RunPreflight.TargetOf(computing), cancellation);
            var folder = RunNames.New(parse.GetValue(output), resolved.Name);
            return await pages.Serve(parse, server => RunExecutor.Execute(resolved, folder, called, computing,
                parse.GetValue(CommandLineProgram.Verbose), cancellation, parse.GetValue(detach), server), cancellation);
        });
        return command;
    }
}
