using System.CommandLine;
using SelfJudge.Bench;
using SelfJudge.Bench.Benchmarks;
using SelfJudge.Bench.Measures;
using SelfJudge.Modeling.Checkpoints;

var soakSteps = Soak.DefaultSteps;
string? modelFolder = null, ggufFile = null, llamaServer = null, pairsFile = null, taughtFolder = null;
var grainRounds = GrainsAgainstLoop.DefaultRounds;
var (interpreter, rehearses) = ("python3", false);
var (scalePrompts, scaleDevices) = (Scale.DefaultPrompts, Scale.DefaultDevices);
Benchmark[] benchmarks =
[
    new("throughput", "training and sampling against the machine's limit", Throughput.Measure),
    new("types", "sampling by the type of the weights", WeightTypes.Measure),
    new("sampler", "drawing a token against sorting the vocabulary", SamplerDraw.Measure),
    new("grains", "self-training through the grains against a bare loop", bench => GrainsAgainstLoop.Measure(bench, grainRounds)),
    new("batching", "requests at once against one at a time", DynamicBatching.Measure),
    new("tournament", "a tournament of 16 against a single sample", TournamentCost.Measure),
    new("memory", "policy, reference and judge against one model", RoleMemory.Measure),
    new("training-memory", "a training step's peak memory with and without gradient checkpointing", TrainingMemory.Measure),
    new(AgainstPyTorch.Name, "training and sampling against eager PyTorch", bench => AgainstPyTorch.Measure(bench, interpreter)),
    new(Scale.Name, "a prompt after many others, and a step on several devices", bench => Scale.Measure(bench, scalePrompts, scaleDevices)),
    new(RealModel.Name, "a published model against the limit and llama.cpp", bench => RealModel.Measure(bench, modelFolder!, ggufFile)),
    new(RealTypes.Name, "a published model by the type of its weights", bench => RealTypes.Measure(bench, modelFolder!)),
    new(EightBits.Name, "a published model in eight bits against float32 and llama.cpp", bench => EightBits.Measure(bench, modelFolder!)),
    new(SharedPasses.Name, "a training step that two cores compute together", _ => SharedPasses.Measure(modelFolder!)),
    new(WholeStep.Name, "a step of Self-Judge against transformers and PEFT", _ => WholeStep.Measure(modelFolder!, interpreter)),
    new(ProbeStep.Name, "a step and the best of 8 with a probe", _ => ProbeStep.Measure(modelFolder!, interpreter)),
    new(SftStep.Name, "a supervised step against transformers and PEFT",
        _ => SftStep.Measure(modelFolder!, taughtFolder!, interpreter)),
    new(ProbeLabels.Name, "a probe's accuracy by its number of labels", _ => ProbeLabels.Measure(modelFolder!, pairsFile!)),
    new(Load.Name, "memory and time to load a model of 1.7 billion parameters", Load.Measure),
    new(Families.Name, "models with a recurrent state against transformers and PEFT", bench => Families.Measure(bench, interpreter)),
    new(Pages.Name, "a run while pages follow it, and the page of a large run", Pages.Measure),
    new(Serving.Name, "requests over HTTP against the model host alone, or with --model against llama-server",
        bench => modelFolder is null ? Serving.Measure(bench)
            : ServedChats.Measure(modelFolder, llamaServer is null ? null : (llamaServer, ggufFile!))),
    new(Gpu.Name, "a GPU against transformers", _ => Gpu.Measure(interpreter, rehearses)),
    new(Soak.Name, "memory over a long run", _ => Soak.Measure(soakSteps)),
];

string[] needingModel =
    [RealModel.Name, RealTypes.Name, EightBits.Name, SharedPasses.Name, WholeStep.Name, ProbeStep.Name,
        ProbeLabels.Name, SftStep.Name];
string[] needingTransformers = [SftStep.Name, WholeStep.Name, ProbeStep.Name, Families.Name];
var only = new Option<string[]>(
    "--only")
{
    Description =
    $"Runs these benchmarks alone; {Soak.Name}, {Scale.Name}, {Load.Name}, {Pages.Name} and {Serving.Name}, which are long, and "
        + $"{AgainstPyTorch.Name} and {Families.Name}, which need PyTorch, run only so.",
    AllowMultipleArgumentsPerToken = true
};
only.AcceptOnlyFromAmong([.. benchmarks.Select(b => b.Name)]);
var output = new Option<string>("--out")
{
    Description = "The JSON file to write beside the table.",
    DefaultValueFactory = _ =>
    "bench.json"
};
var steps = new Option<int>("--steps") { Description = $"Steps of {Soak.Name}.", DefaultValueFactory = _ => Soak.DefaultSteps };
steps.Validators.Add(result =>
{
    if (result.GetValueOrDefault<int>() < 100)
        result.AddError("--steps: must be 100 or more");
});
var python = new Option<string>("--python")
{
    Description = "The interpreter for the benchmarks against PyTorch.",
    DefaultValueFactory = _ => interpreter
};
var prompts = new Option<int>("--prompts")
{
    Description = $"Prompts of {Scale.Name}: 10,000, 100,000 and so on.",
    DefaultValueFactory = _ => Scale.DefaultPrompts
};
prompts.Validators.Add(result =>
{
    if (result.GetValueOrDefault<int>() is < 10_000 or > 100_000_000)
        result.AddError("--prompts: must be from 10000 to 100000000");
});
var devices = new Option<int>("--devices")
{
    Description = $"Simulated devices of {Scale.Name}.",
    DefaultValueFactory = _ => Scale.DefaultDevices
};
devices.Validators.Add(result =>
{
    if (result.GetValueOrDefault<int>() is < 2 or > 10_000)
        result.AddError("--devices: must be from 2 to 10000");
});
var model = new Option<DirectoryInfo>("--model")
{
    Description = $"The Hugging Face folder of {string.Join(", ", needingModel)} and {Serving.Name}."
};
var peer = new Option<FileInfo>("--llama-server") { Description = $"The program that {Serving.Name} is compared with. It needs --gguf." };
var gguf = new Option<FileInfo>("--gguf") { Description = "The same model for llama.cpp, not quantized." };
var pairs = new Option<FileInfo>("--pairs") { Description = $"The preference pairs of {ProbeLabels.Name}." };
var taught = new Option<DirectoryInfo>("--taught") { Description = $"The adapter whose examples {SftStep.Name} uses." };
var once = new Option<bool>("--once") { Description = "One round of grains: enough to compare the losses, too few to time them." };
var gpu = new Option<bool>("--gpu") { Description = $"Short for --only {Gpu.Name}." };
var rehearse = new Option<bool>("--rehearse") { Description = $"Runs {Gpu.Name} on the CPU with a tiny model, to check that it works." };
var root = new RootCommand("Benchmarks of SelfJudge.Actors: every figure a ratio measured in this run.") { only, steps, prompts, devices,
    once, gpu, rehearse, python, model.AcceptExistingOnly(), gguf.AcceptExistingOnly(), peer.AcceptExistingOnly(),
    pairs.AcceptExistingOnly(), taught.AcceptExistingOnly(), output };
root.SetAction(async (parse, cancellation) =>
{
    (soakSteps, interpreter, rehearses) = (parse.GetValue(steps), parse.GetValue(python)!, parse.GetValue(rehearse));
    grainRounds = parse.GetValue(once) ? 1 : grainRounds;
    (scalePrompts, scaleDevices) = (parse.GetValue(prompts), parse.GetValue(devices));
    string[] names = [.. parse.GetValue(only) ?? [], .. parse.GetValue(gpu) || rehearses ? [Gpu.Name] : Array.Empty<string>()];
    var chosen = names.Length > 0 ? benchmarks.Where(b => names.Contains(b.Name))
        : benchmarks.Where(b => b.Name is not (Soak.Name or Scale.Name or Pages.Name or Serving.Name or AgainstPyTorch.Name
            or Gpu.Name or Families.Name or Load.Name) && !needingModel.Contains(b.Name));
    (modelFolder, ggufFile) = (parse.GetValue(model)?.FullName, parse.GetValue(gguf)?.FullName);
    llamaServer = parse.GetValue(peer)?.FullName;
    pairsFile = parse.GetValue(pairs)?.FullName;
    taughtFolder = parse.GetValue(taught)?.FullName;
    try
    {
        if (names.Contains(SftStep.Name) && TaskFile.Find(taughtFolder ?? ".") is not { Examples.Count: > 0 })
            throw new NotAvailableException($"{SftStep.Name} needs --taught RUN/adapter, from a run of align --fill");
        if (pairsFile is null && names.Contains(ProbeLabels.Name))
            throw new NotAvailableException($"{ProbeLabels.Name} needs --pairs FILE");
        if (llamaServer is not null && (modelFolder is null || ggufFile is null))
            throw new NotAvailableException("--llama-server needs --model FOLDER and --gguf FILE");
        if (modelFolder is null && chosen.FirstOrDefault(b => needingModel.Contains(b.Name)) is { } real)
            throw new NotAvailableException($"{real.Name} needs --model FOLDER");
        if (chosen.Any(b => b.Name == AgainstPyTorch.Name))
            await AgainstPyTorch.Check(interpreter);
        if (chosen.Any(b => needingTransformers.Contains(b.Name)))
            (await TransformersProcess.Start(interpreter, 1)).Dispose();
    }
    catch (NotAvailableException e)
    {
        await Console.Error.WriteLineAsync(e.Message);
        return 1;
    }
    await Report.Run([.. chosen], parse.GetValue(output)!, cancellation);
    return 0;
});
var part = new Command(TrainingMemory.Command) { Hidden = true };
var parts = new Argument<string[]>("case");
part.Add(parts);
part.SetAction(parse => TrainingMemory.Run(parse.GetValue(parts)!));
root.Add(part);
var load = new Command(Load.Command) { Hidden = true };
load.Add(parts);
load.SetAction(parse => Load.Run(parse.GetValue(parts)!));
root.Add(load);
var soak = new Command(Soak.Command) { Hidden = true };
var count = new Argument<int>("steps");
soak.Add(count);
soak.SetAction(parse => Soak.Run(parse.GetValue(count)));
root.Add(soak);
var scale = new Command(Scale.Command) { Hidden = true };
var passing = new Argument<int>("prompts");
scale.Add(passing);
scale.SetAction(parse => Scale.Run(parse.GetValue(passing)));
root.Add(scale);
var serve = new Command(Pages.Command) { Hidden = true };
var served = new Argument<string>("run");
serve.Add(served);
serve.SetAction(parse => Pages.Serve(parse.GetRequiredValue(served)));
root.Add(serve);
var work = new Command(GpuWork.Command) { Hidden = true };
var described = new Argument<string>("json");
work.Add(described);
work.SetAction(parse => GpuWork.Run(parse.GetRequiredValue(described)));
root.Add(work);
return await root.Parse(args).InvokeAsync();
