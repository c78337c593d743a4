using System.CommandLine;
using SelfJudge.Answering.Models;
using SelfJudge.Client.SharedOptions;
using SelfJudge.CommandLine;
using SelfJudge.Hosting.Recipes;
using SelfJudge.Hosting.Sessions;

namespace SelfJudge.Client.Train;

/// <summary>Judge-augmented supervised fine-tuning (section 3.1) of a model on preference data: what self-training starts from.</summary>
internal static class JsftCommand
{
    public static Command Create()
    {
        var model = new Option<string>("--model")
        {
            Description = "The model to start from: a Hugging Face folder, or a run that trained all weights.",
            Required = true
        };
        var data = new Option<string[]>("--data")
        {
            Description = "Preference data: files or folders.",
            Required = true,
            AllowMultipleArgumentsPerToken = true
        };
        var recipe = new Option<string?>("--recipe")
        {
            Description =
            $"A recipe with only supervised stages. The default is {JsftOptions.DefaultRecipe}, which has the paper's sizes and "
            + "learning rate."
        };
        var own = new JsftOptions();
        var columns = CommonOptions.Columns();
        var settings = CommonOptions.Settings();
        var output = CommonOptions.Out();
        var cluster = new ClusterChoice();
        var device = new DeviceOptions();
        var command = new Command("jsft", "Teach a model to answer and to judge, from preference data.") { model, data, columns, recipe };
        Array.ForEach<Option>([.. own.All, ThinkingOption.Create(), settings, output], command.Add);
        cluster.AddTo(command);
        device.AddTo(command);
        command.SetAction(async (parse, cancellation) =>
        {
            RunNames.CheckNew(parse.GetValue(output));
            _ = OutputPlace.Folder(parse.GetValue(output) ?? RunNames.Root);
            var called = cluster.Resolve(parse);
            var computing = device.Resolve(parse, called);
            var given = CommonOptions.SettingsWith(parse.GetValue(settings), parse.GetValue(columns));
            var named = parse.GetValue(recipe);
            var (loaded, read) = RunRecipe.Load(JsftOptions.PathOf(named), parse.GetValue(model), parse.GetValue(data)!,
                own.Templates(parse), [.. ThinkingOption.Settings(parse), .. own.Settings(parse, named, given)]);
            var resolved = own.WithSteps(parse, named, given, loaded, read);
            RunPreflight.NoteRevision(JsftOptions.PathOf(named), given);
            if (called is null)
                await RunPreflight.CheckMemory(resolved, read, RunPreflight.TargetOf(computing), cancellation);
            Console.WriteLine($"{read!.Pairs.Count} training pairs, {read.HeldOutPairs.Count} held out; "
                + $"{string.Join(", ", resolved.Stages.Select(s => $"{s.Name} {s.Steps} steps"))}");
            return await RunExecutor.Execute(resolved, RunNames.New(parse.GetValue(output), resolved.Name), called, computing,
                parse.GetValue(CommandLineProgram.Verbose), cancellation);
        });
        return command;
    }
}
