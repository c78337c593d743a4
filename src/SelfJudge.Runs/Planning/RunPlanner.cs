using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Modeling.Learning;
using SelfJudge.Modeling.Planning;
using SelfJudge.Modeling.Tokenizers;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Learning;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Models;
using SelfJudge.Runs.Stages;
using SelfJudge.Runs.Worlds;

namespace SelfJudge.Runs.Planning;

/// <summary>The hardware for which a run is planned.</summary>
/// <param name="Device"><c>cpu</c> or <c>cuda:0</c>.</param>
/// <param name="FrozenBytes">Bytes of an element of the frozen base weights.</param>
/// <param name="Memory">Bytes of the device's memory; null where unknown.</param>
public sealed record PlanTarget(string Device, int FrozenBytes, long? Memory, ModelHostOptions Host)
{
    public bool IsCpu => Device == "cpu";

    /// <summary>How many workers share a batch: the cores of a CPU, or one for any other device.</summary>
    public int Workers => IsCpu ? Host.Workers : 1;
}

/// <summary>Estimates the resources that a run will need from its recipe, its model's shape and its longest data, and measures them if the
/// model is available.</summary>
/// <param name="recipe">The recipe, with steps in place of epochs if there is data.</param>
/// <param name="data">Null if the data is not available. Every sequence then counts with the maximal length.</param>
public sealed class RunPlanner(Recipe recipe, TrainingData? data, PlanTarget target)
{
    private const int TypicalSteps = 3;

    private readonly DecoderConfig _config = ConfigOf(recipe);
    private readonly QuantizedSize? _quantized = !target.IsCpu || recipe.Model.Path is not { } folder ? null
        : WeightDtypes.KeepsHalves(target.Host.Dtype) ? WeightReader.KeptOf(folder, ConfigOf(recipe))
        : ModelFolder.FindQuantized(folder, ConfigOf(recipe));
    private readonly List<string> _notes = [];
    private readonly List<MemoryItem> _earlier = []; // what earlier stages leave in memory

    /// <param name="dryRun">Whether to measure with a dry run, if the weights are available.</param>
    /// <param name="progress">Receives a message for each dry run.</param>
    /// <exception cref="InvalidDataException">The folder holds no model, or is damaged.</exception>
    /// <exception cref="ArgumentException">A judge template cannot be used with the model's tokenizer and length.</exception>
    /// <exception cref="DataException">No row is kept for training.</exception>
    public async Task<RunPlan> Plan(bool dryRun, Action<string> progress, CancellationToken cancellation)
    {
        var encoder = Encoder();
        if (data is not null && encoder is not null)
            DataFit.CheckJudgeTemplates(recipe, data, encoder);
        var measures = dryRun && CanMeasure(encoder);
        if (data is null)
            _notes.Add($"the data is not at hand (name it with --data): every sequence is taken to be {MaxLength} tokens long");
        else if (encoder is null)
            _notes.Add($"{recipe.Model.Path} holds no tokenizer: every sequence is taken to be {MaxLength} tokens long");
        if (data is not null)
            _notes.AddRange([.. DataFit.Steps(recipe, data).Select(n => n.Text),
                .. encoder is null ? [] : DataFit.Lengths(recipe, data, encoder).Select(n => n.Text)]);
        var stages = new List<StagePlan>();
        var baseline = measures ? DryRun.Baseline(target.Host) : null;
        foreach (var stage in recipe.Stages)
        {
            var plan = PlanStage(stage, encoder);
            if (measures)
            {
                progress($"dry run of {stage.Name}");
                plan = plan with { Measured = await DryRun.Measure(recipe, stage, data!, target.Host, baseline, cancellation) };
            }
            stages.Add(plan);
        }
        if (measures)
            _notes.Add("evaluation, measurements of the judge and writing checkpoints come on top of the estimated time");
        return new RunPlan
        {
            Recipe = recipe.Name,
            Model = recipe.Model.Path,
            Parameters = ModelMemory.Parameters(_config),
            Device = target.Device,
            Dtype = _quantized is { } held
                ? held.Bytes == 2 * held.Parameters ? "16 bits as stored"
                    : $"quantized, {8.0 * held.Bytes / held.Parameters:0.#} bits a weight"
                : WeightDtypes.NoteOn(target.Host.Dtype) is { } note ? $"bfloat16, {note}" : target.FrozenBytes == 2 ? "bfloat16"
                : "float32",
            Workers = target.Workers,
            Memory = target.Memory,
            Data = data is null ? null : recipe.Data.WorldPairs > 0 ? $"the built-in world {WorldGateway.NameOf(recipe.Data.World)}"
                : recipe.Data.Pairs ?? recipe.Data.Prompts ?? string.Join(", ", recipe.Data.Sources.Select(s => s.Path)),
            MaxLength = MaxLength,
            Stages = stages,
            Notes = _notes,
            Seconds = measures && stages.All(s => s.Steps > 0) ? stages.Sum(s => s.Steps * s.Measured!.StepSeconds) : null,
        };
    }

    private int MaxLength => Math.Min(recipe.Model.MaxLength ?? int.MaxValue, _config.MaxPositionEmbeddings);

    // A supervised stage learns answers, of which some may come without a pair.
    private static bool HasNothingToLearn(StageRecipe stage, TrainingData given)
    {
        if (IsOnPrompts(stage))
            return given.PromptCount == 0;
        return stage.Spec.Data == StepData.Examples && stage.JudgePairs == 0 ? given.Answers.Count == 0 : given.Pairs.Count == 0;
    }

    private StagePlan PlanStage(StageRecipe stage, PromptEncoder? encoder)
    {
        if (data is not null && HasNothingToLearn(stage, data))
            throw new DataException(
                $"stage {stage.Name} has nothing to learn from: no row of the data is kept for training; data inspect says why");
        var (load, sequences, longest, typical) = data is null || encoder is null ? Assumed(stage)
            : Read(stage, new LongestStep(recipe, stage, data, encoder));
        var memory = StageMemory.Peak(load);
        IReadOnlyList<MemoryItem> all = [.. memory, .. _earlier];
        var onDevice = DeviceBytes(all);
        bool? fits = target.Memory is { } most ? onDevice <= most : null;
        var output = ModelMemory.FloatBytes * load.TrainedParameters;
        var plan = new StagePlan
        {
            Name = stage.Name,
            Method = stage.Spec.Name,
            Steps = stage.Steps,
            Epochs = stage.Epochs,
            Held = ModelMemory.Parameters(_config) + load.TrainedParameters,
            Trained = load.TrainedParameters,
            Batch = new BatchPlan(sequences, longest,
                StageMemory.PackedTokens(load.Trained, load.Trainers, load.MaxTokensPerBatch).Sum(), typical,
                (long)load.Prompts.Count * load.Samples * load.MaxNewTokens, load.Judged.Sum(n => (long)n),
                StageMemory.ActiveSequences(load)),
            Memory = all,
            DeviceBytes = onDevice,
            Fits = fits,
            Remedies = fits == false ? Remedies(load) : [],
            CheckpointBytes = 3 * output,
            CheckpointsKept = recipe.KeepCheckpoints,
            OutputBytes = output,
        };
        // The stage's model and its key-value cache stay on the host until the run ends.
        _earlier.AddRange(memory.Where(m => m.Role is StageMemory.Policy or StageMemory.Adapter or StageMemory.Cache)
            .Select(m => m with { Role = $"{m.Role} of {stage.Name}" }));
        return plan;
    }

    // On a CPU the host's memory is the device's.
    private long DeviceBytes(IEnumerable<MemoryItem> items) => items.Where(m => m.OnDevice || target.IsCpu).Sum(m => m.Bytes);

    private List<Remedy> Remedies(StageLoad load)
    {
        var remedies = new List<(string Setting, StageLoad Load)>();
        if (load.Lora is null)
            remedies.Add(("an adapter: {r: 8, alpha: 16, targets: [q_proj, v_proj]}",
                load with { Lora = new LoraConfig(8, 16, ["q_proj", "v_proj"]) }));
        if (!load.GradientCheckpointing)
            remedies.Add(("optimizer.gradient_checkpointing: true", load with { GradientCheckpointing = true }));
        var longest = load.Trained.DefaultIfEmpty().Max();
        if (longest < load.MaxTokensPerBatch)
            remedies.Add(($"optimizer.max_tokens_per_batch: {longest}, the longest that a step learns from",
                load with { MaxTokensPerBatch = longest }));
        if (load.Lora is null && !target.IsCpu)
            remedies.Add(("optimizer.mixed_precision: true and optimizer.offload: true",
                load with { MixedPrecision = true, Offload = true }));
        if (load.Trainers > 1)
            remedies.Add(("optimizer.share_passes: true", load with { SharePasses = true }));
        if (load.FrozenBytes > 2 && !target.IsCpu)
            remedies.Add(("--dtype bfloat16", load with { FrozenBytes = 2 }));
        if (StageMemory.ActiveSequences(load) > load.Workers * load.Samples && SequencesThatFit(load) is { } sequences)
            remedies.Add(($"model.max_active_sequences: {sequences}", load with { MaxActiveSequences = sequences }));
        return [.. remedies.Select(r => new Remedy(r.Setting, DeviceBytes([.. StageMemory.Peak(r.Load), .. _earlier])))
            .Where(r => r.DeviceBytes < DeviceBytes([.. StageMemory.Peak(load), .. _earlier])).OrderBy(r => r.DeviceBytes)];
    }

    // The most sequences that leave room for everything else; one prompt's samples if no number does.
    private int? SequencesThatFit(StageLoad load)
    {
        for (var n = load.Prompts.Count * load.Samples; n > load.Samples; n -= load.Samples)
            if (DeviceBytes([.. StageMemory.Peak(load with { MaxActiveSequences = n }), .. _earlier]) <= target.Memory)
                return n;
        return load.Samples;
    }

    private PlannedStep Assumed(StageRecipe stage)
    {
        if (!IsOnPrompts(stage))
        {
            var example = new SupervisedExample(new int[MaxLength], new TokenPart[MaxLength]);
            var pair = new PreferencePair(new int[MaxLength], [], []);
            var examples = stage.PolicyExamples + 2 * stage.JudgePairs * recipe.TemplatesOf(stage).Count;
            StepMaterial material = stage.Spec.Data == StepData.Pairs ? new() { Pairs = [.. Enumerable.Repeat(pair, stage.Prompts)] }
                : new() { Examples = [.. Enumerable.Repeat(example, examples)] };
            return Step(stage, Load(stage), material, [material]);
        }
        var prompts = Enumerable.Repeat(MaxLength - Math.Min(recipe.Sampling.MaxNewTokens, MaxLength / 2), stage.Prompts).ToList();
        return OnPrompts(stage, prompts, prompts, [.. Enumerable.Repeat(MaxLength, Judgments(stage))]);
    }

    private PlannedStep Read(StageRecipe stage, LongestStep longest)
    {
        if (!IsOnPrompts(stage))
            return Step(stage, Load(stage), longest.Material(), Enumerable.Range(0, TypicalSteps).Select(longest.Typical.Material));
        var encoder = longest.Encoder;
        int Length(IReadOnlyList<Turn> turns) => encoder.EncodePrompt(turns, recipe.Sampling.MaxNewTokens).Length;
        var prompts = longest.Prompts();
        var templates = recipe.TemplatesOf(stage).Select(JudgeTemplate.ByName);
        // A judge against a blank response sees one answer; a reward model sees no template, and not more than that.
        var answers = stage.Spec.IsRewarded || recipe.FormOf(stage).GivesScores() ? 1 : 2;
        var judged = recipe.JudgeOf(stage).Kind is not null ? [] : prompts.SelectMany(p => templates.SelectMany(t =>
            Enumerable.Repeat(Math.Min(MaxLength, encoder.EncodeJudge(t, t.Context(p), "", "").Ids.Length
                + answers * recipe.Sampling.MaxNewTokens), Readings(stage)))).ToList();
        return OnPrompts(stage, [.. prompts.Select(Length)],
            [.. Enumerable.Range(0, TypicalSteps * stage.Prompts).Select(n => Length(data!.Prompt(n)))], judged);
    }

    // Every answer counts with its maximal length. Its tokens do not matter.
    private PlannedStep OnPrompts(StageRecipe stage, IReadOnlyList<int> prompts, IReadOnlyList<int> typical, IReadOnlyList<int> judged)
    {
        var load = Load(stage) with
        {
            Prompts = prompts,
            Samples = stage.Samples,
            MaxNewTokens = recipe.Sampling.MaxNewTokens,
            Judged = judged,
        };
        return Step(stage, load, Sampled(prompts, onlyLongest: true),
            typical.Chunk(stage.Prompts).Select(p => Sampled(p, onlyLongest: false)));

        StepMaterial Sampled(IReadOnlyCollection<int> lengths, bool onlyLongest)
        {
            IReadOnlyList<int[]> Answers(int prompt) => [.. Enumerable.Repeat(Answer(prompt), stage.Samples)];
            var alike = lengths.Distinct().ToDictionary(n => n, n => (new int[n], Answers(n)));
            return StepMaterial.AsIfJudged(recipe, stage, [.. lengths.Select(n => alike[n])], onlyLongest);
        }

        int[] Answer(int prompt) => new int[Math.Clamp(_config.MaxPositionEmbeddings - prompt, 0, recipe.Sampling.MaxNewTokens)];
    }

    private static PlannedStep Step(StageRecipe stage, StageLoad load, StepMaterial longest, IEnumerable<StepMaterial> typical)
    {
        var objective = StepObjectives.Of(stage, longest)!;
        var sequences = objective.Sequences.ToList();
        var tokens = typical.Average(m => StepObjectives.Of(stage, m)!.Lengths.Sum(n => (double)n));
        return new PlannedStep(load with { Trained = objective.Lengths }, sequences.Count, sequences.Max(), (long)tokens);
    }

    private int Judgments(StageRecipe stage) => stage.Prompts * Readings(stage) * recipe.TemplatesOf(stage).Count;

    // Of one prompt and template: each sample once, or each comparison in both orders.
    private int Readings(StageRecipe stage) =>
        recipe.FormOf(stage).GivesScores() ? stage.Samples : 2 * stage.Spec.ComparisonsOfPrompt(stage);

    private StageLoad Load(StageRecipe stage) => new()
    {
        Config = _config,
        Lora = StageSpec.ToLora(recipe.AdapterOf(stage)),
        FrozenBytes = target.FrozenBytes,
        SharePasses = recipe.SharesPasses(stage),
        MixedPrecision = stage.Optimizer.MixedPrecision,
        Offload = stage.Optimizer.Offload,
        OnlyStartsFromBase = StageSpec.OnlyStartsFromItsModel(stage),
        HasEightBits = target.Host.Dtype == WeightDtype.Int8,
        Quantized = _quantized,
        IsCpu = target.IsCpu,
        Workers = target.Workers,
        GradientCheckpointing = stage.Optimizer.GradientCheckpointing,
        MaxTokensPerBatch = stage.Optimizer.MaxTokensPerBatch,
        MaxForwardTokens = target.Host.MaxForwardTokens,
        PrefixCacheBytes = target.Host.PrefixCacheBytes,
        MaxActiveSequences = Math.Min(target.Host.MaxActiveSequences, recipe.Model.MaxActiveSequences ?? int.MaxValue),
    };

    private bool CanMeasure(PromptEncoder? encoder)
    {
        if (!target.IsCpu)
            _notes.Add($"nothing was measured: a dry run is made on the CPU, and this plan is for {target.Device}");
        else if (recipe.Model.Path is { } folder && Directory.GetFiles(folder, "*.safetensors").Length == 0)
            _notes.Add($"nothing was measured: {folder} holds no weights, so that all figures are computed from its configuration");
        else if (data is null || encoder is null)
            _notes.Add("nothing was measured: a dry run needs the data and the tokenizer");
        else
            return true;
        return false;
    }

    private PromptEncoder? Encoder()
    {
        if (recipe.Model.Path is { } folder)
            return ModelFolder.HasTokenizer(folder) ? ModelFolder.ReadEncoder(folder, recipe.Model.DialogueTemplate, MaxLength) : null;
        var dialogue = recipe.Model.DialogueTemplate;
        return new PromptEncoder(WorldGateway.TokenizerOf(recipe.Data.World),
            dialogue == DialogueTemplate.Auto ? DialogueTemplate.World : DialogueTemplate.ByName(dialogue), MaxLength);
    }

    internal static DecoderConfig ConfigOf(Recipe recipe) =>
        recipe.Model.Path is { } folder ? ModelFolder.ReadConfig(folder)
        : RunModels.Chain("plan", recipe, new RunFolder("."), null).Single().ToSource().Initial!.Config;

    private static bool IsOnPrompts(StageRecipe stage) => stage.Spec.IsRollout;

    /// <summary>
    /// The longest step: its load on a host, the number of its sequences, the longest of them, and a typical step's tokens.
    /// </summary>
    private sealed record PlannedStep(StageLoad Load, int Sequences, int Longest, long Typical);
}
