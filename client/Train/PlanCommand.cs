using System.CommandLine;
using System.Globalization;
using System.Text.Json;
using SelfJudge.Answering;
using SelfJudge.Client.SharedOptions;
using SelfJudge.CommandLine;
using SelfJudge.Hosting.Recipes;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Modeling.Native;
using SelfJudge.Modeling.Tensors;
using SelfJudge.Preferences.Serialization;
using SelfJudge.Runs.Planning;

namespace SelfJudge.Client.Train;

/// <summary>What a run will need, before it starts.</summary>
internal static class PlanCommand
{
    private const int NameWidth = 42;

    private static readonly JsonSerializerOptions Json = new(JsonStyle.SnakeCase) { WriteIndented = true };

    public static Command Create()
    {
        var recipe = new OptionOrArgument("recipe", "A recipe file, or a name from 'recipes list'.");
        var model = new Option<string?>("--model")
        {
            Description =
            "The Hugging Face folder of the starting model. With only a config.json, figures are computed but not measured."
        };
        var data = new Option<string[]>("--data")
        {
            Description =
            "Preference data, a file or a folder, in place of the data that the recipe names. Repeat it for several."
        };
        var columns = CommonOptions.Columns();
        var settings = new Option<string[]>("--set")
        {
            Description = "Set a recipe key, as in stages.Self-Judge.steps=20. Name a stage by its name or its index."
        };
        var device = new Option<string>("--device") { Description = "cpu, or cuda:N.", DefaultValueFactory = _ => "cpu" };
        var dtype = Options.Choice("--dtype", WeightDtypes.Meaning, Options.NamesOf<WeightDtype>(), "auto")!;
        var memory = Options.Size("--memory", "The device's memory. The default is this machine's, or its card's.");
        var noDryRun = new Option<bool>("--no-dry-run") { Description = "Compute only; measure nothing." };
        var json = new Option<bool>("--json") { Description = "Print JSON instead." };
        var isJsft = new Option<bool>("--jsft")
        {
            Description = "Plan what 'jsft' does with the same options. --judge-template, --judge-form, --lora and --epochs go with it.",
        };
        var jsft = new JsftOptions();
        var command = new Command("plan", "Estimate a run's memory, passes, disk space and time.") { recipe.Argument, recipe.Option,
            model, data, columns, settings, device, dtype, memory, noDryRun, json, isJsft };
        Array.ForEach(jsft.All, command.Add);
        command.SetAction(async (parse, cancellation) =>
        {
            var target = Target(parse.GetValue(device)!, parse.GetValue(dtype)!, parse.GetValue(memory));
            var given = CommonOptions.SettingsWith(parse.GetValue(settings), parse.GetValue(columns));
            if (!parse.GetValue(isJsft) && jsft.All.FirstOrDefault(o => parse.GetResult(o) is { Implicit: false }) is { } stray)
                throw new UserError($"{stray.Name} goes with --jsft; for another recipe, use --set");
            var isDefault = parse.GetValue(isJsft) && (parse.GetValue(recipe.Option) ?? parse.GetValue(recipe.Argument)) is null;
            var named = isDefault ? null : recipe.Of(parse);
            var (loaded, read) = RunRecipe.LoadForPlan(JsftOptions.PathOf(named), parse.GetValue(model), parse.GetValue(data) ?? [],
                jsft.Settings(parse, named, given), jsft.Templates(parse));
            if (parse.GetValue(isJsft))
                loaded = jsft.WithSteps(parse, named, given, loaded, read);
            var planner = new RunPlanner(loaded, read, target);
            RunPlan plan;
            try
            {
                plan = await planner.Plan(!parse.GetValue(noDryRun), what => Console.Error.WriteLine(what), cancellation);
            }
            catch (ArgumentException e)
            {
                throw new UserError(e.Message); // a template that this tokenizer or length has no room for
            }
            plan = plan with { Notes = [.. plan.Notes, .. CardNotes(target)] };
            if (parse.GetValue(json))
                Terminal.Data.WriteLine(JsonSerializer.Serialize(plan, Json));
            else
                Print(plan);
        });
        return command;
    }

    private static PlanTarget Target(string device, string dtype, long? memory)
    {
        var isCuda = device == "cuda" || device.StartsWith("cuda:", StringComparison.Ordinal)
            && int.TryParse(device["cuda:".Length..], NumberStyles.None, CultureInfo.InvariantCulture, out _);
        if (device != "cpu" && !isCuda)
            throw new UserError($"--device {device}: known are cpu and cuda:N, such as cuda:0");
        WeightDtype chosen;
        try
        {
            chosen = WeightDtypes.Resolve(dtype, device);
        }
        catch (DeviceException e)
        {
            throw new UserError($"--{e.Message}");
        }
        var target = RunPreflight.TargetOf(new(device, chosen), CardOf(device));
        var held = target.FrozenBytes == 2 ? WeightDtype.BFloat16 : WeightDtype.Float32;
        return target with
        {
            Memory = memory ?? target.Memory,
            Host = new ModelHostOptions { Name = "plan", Dtype = WeightDtypes.NoteOn(chosen) is null ? held : chosen },
        };
    }

    private static CudaCard? CardOf(string device) => CudaCard.Of(device == "cuda" ? "cuda:0" : device);

    private static string[] CardNotes(PlanTarget target) => CardOf(target.Device) switch
    {
        { } card => [$"{target.Device} is {card.Name}, with {Size(card.Bytes)}"
            + (card.HasBFloat16 ? "" : " and no bfloat16; --dtype bfloat16 plans for a newer card")],
        null when target.Memory is null => [$"this machine has no {target.Device}: give the card's size with --memory"],
        null => [],
    };

    private static void Print(RunPlan plan)
    {
        Console.WriteLine($"{plan.Recipe}: {plan.Model ?? "a model of random weights"}, {plan.Parameters:N0} parameters; "
            + $"{plan.Device}{(plan.Workers > 1 ? $", {plan.Workers} workers" : "")}, base weights {plan.Dtype}");
        Console.WriteLine($"data: {plan.Data ?? "not at hand"}; sequences of up to {plan.MaxLength:N0} tokens");
        foreach (var stage in plan.Stages)
            Print(plan, stage);
        if (plan.Seconds is { } seconds)
            Console.WriteLine($"\nall steps: about {Time(seconds)}");
        foreach (var note in plan.Notes)
            Console.WriteLine($"note: {note}");
    }

    private static void Print(RunPlan plan, StagePlan stage)
    {
        Console.WriteLine($"\n{stage.Name} ({stage.Method}), "
            + $"{(stage.Steps > 0 ? $"{stage.Steps:N0} steps" : $"{stage.Epochs} epoch{(stage.Epochs == 1 ? "" : "s")} of the data")}");
        Line("parameters held", $"{stage.Held:N0}");
        Line("parameters trained", $"{stage.Trained:N0}");
        Line("a step learns from", $"{stage.Batch.Sequences:N0} sequences, the longest of {stage.Batch.Longest:N0} tokens");
        Line("tokens learned from in a step",
            $"{(stage.Batch.SampledPerStep > 0 || plan.Data is null ? "up to" : "about")} {stage.Batch.TrainedPerStep:N0}; at once up to "
            + $"{stage.Batch.Packed:N0}");
        if (stage.Batch.SampledPerStep > 0)
            Line("sampled and judged in a step",
                $"up to {stage.Batch.SampledPerStep:N0} and {stage.Batch.JudgedPerStep:N0} tokens; {stage.Batch.ActiveSequences:N0} "
                + $"sequences at once");
        foreach (var item in stage.Memory)
            Line($"memory: {item.Role}", $"{Size(item.Bytes),10}  {(item.OnDevice || plan.Device == "cpu" ? plan.Device : "host")}");
        Line("memory: in all", $"{Size(stage.DeviceBytes),10}  {plan.Device}{Verdict(plan, stage)}");
        foreach (var remedy in stage.Remedies)
            Line("  with", $"{Size(remedy.DeviceBytes),10}  {remedy.Setting}");
        Line("a checkpoint on disk",
            $"{Size(stage.CheckpointBytes),10}, {stage.CheckpointsKept} kept; the stage's model {Size(stage.OutputBytes)}");
        if (stage.Measured is not { } measured)
            return;
        if (measured.GrownBytes is { } grown)
            Line("measured: peak of the process",
                $"{Size(measured.PeakBytes!.Value),10}, of which {Size(grown)} beside the program itself");
        Line("measured: a typical step", measured.SamplingSeconds > 0
            ? $"{measured.StepSeconds:0.00} s: sampling {measured.SamplingSeconds:0.00}, judging {measured.JudgingSeconds:0.00}, training "
                + $"{measured.TrainingSeconds:0.00}"
            : $"{measured.StepSeconds:0.00} s");
        if (stage.Steps > 0)
            Line("measured: the stage", $"about {Time(stage.Steps * measured.StepSeconds)}");
    }

    private static string Verdict(RunPlan plan, StagePlan stage) => stage.Fits switch
    {
        null => "",
        true => $": fits into {Size(plan.Memory!.Value)}, {Size(plan.Memory.Value - stage.DeviceBytes)} are left",
        false => $": does not fit into {Size(plan.Memory!.Value)}, {Size(stage.DeviceBytes - plan.Memory.Value)} too much",
    };

    private static void Line(string name, string value) => Console.WriteLine($"  {name.PadRight(NameWidth)}{value}");

    private static string Size(long bytes) =>
        bytes >= 1e9 ? $"{bytes / 1e9:0.00} GB" : bytes >= 1e6 ? $"{bytes / 1e6:0.0} MB" : $"{bytes / 1e3:0.0} kB";

    private static string Time(double seconds) =>
        seconds < 120 ? $"{seconds:0} s" : seconds < 7200 ? $"{seconds / 60:0} min" : $"{seconds / 3600:0.0} h";
}
