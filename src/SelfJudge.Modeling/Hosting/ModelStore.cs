using System.Collections.Concurrent;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Kernels.Cpu;
using SelfJudge.Modeling.Learning;
using SelfJudge.Modeling.Native;
using SelfJudge.Modeling.Sampling;
using SelfJudge.Modeling.Tensors;
using SelfJudge.Modeling.Tokenizers;
using SelfJudge.Modeling.Workers;
using SelfJudge.Preferences.Templates;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Hosting;

/// <summary>
/// The models of a host: where they come from, whose weights they stand on, what is ready for generation, and when it is freed.
/// Any thread may look a model up; all else is the device thread's.
/// </summary>
internal sealed class ModelStore(ModelHostOptions options, HostDevice device, TimeProvider time) : IDisposable
{
    // For a system that does not say how much memory is free.
    private const long UsualTraceBytes = 512 << 20;

    private readonly ConcurrentDictionary<string, HostedModel> _models = new(StringComparer.Ordinal);

    // Models whose matrices are packed for generation. Weights change by exclusive work alone, before which they are given back.
    private readonly List<HostedModel> _packed = [];

    /// <summary>Ids of the loaded models, in order.</summary>
    public IReadOnlyList<string> Ids => [.. _models.Keys.Order(StringComparer.Ordinal)];

    /// <summary>What the models have read. Null on a GPU, where results would depend on what was read before.</summary>
    public HostPrefixes? Prefixes => device.IsCpu ? LazyInitializer.EnsureInitialized(ref field, () => new(options, Trains)) : null;

    /// <summary>What sampling has computed. Null where a reading would not give the same bits.</summary>
    public TraceCache? Traces { get; } =
        device.Kernels.AreForGpu || options.Dtype is WeightDtype.Rounded or WeightDtype.Int8 ? null
        : new(() => options.TraceBytes ?? SystemMemory.Available / 8 ?? UsualTraceBytes);

    /// <summary>The loaded models.</summary>
    public ICollection<HostedModel> Models => _models.Values;

    // Half of what is free: the rest is for activations and for other programs.
    private CacheBudget Budget => field ??= new(() => options.KeyValueCacheBytes
        ?? (device.IsCpu ? SystemMemory.Available : Math.Max(0, (device.Bytes ?? long.MaxValue) - HeldBytes)) / 2 ?? long.MaxValue,
        device.Workers);

    // A card's own count of free memory would leave out what LibTorch's allocator keeps for reuse.
    private long HeldBytes => Models.Select(m => m.Model.Weights.Buffer).Distinct().Sum(BytesOf)
        + Models.Sum(m => (m.Model.Adapter is { } adapter ? BytesOf(adapter.Buffer) : 0)
            + (m.Training is { } spec ? PolicyTrainer.BytesOnDevice(m.Model, spec.Optimizer) : 0));

    /// <summary>The loaded model of an id.</summary>
    /// <exception cref="UnknownModelException">There is none.</exception>
    public HostedModel Find(string model) => TryFind(model) ?? throw new UnknownModelException(options.Name, model);

    /// <summary>The loaded model of an id, or null.</summary>
    public HostedModel? TryFind(string model) => _models.GetValueOrDefault(model);

    /// <summary>Loads a model under an id, or does nothing where the id is loaded already.</summary>
    public void Load(string id, ModelSource source)
    {
        if (_models.ContainsKey(id))
            return;
        var task = source.Folder is null ? null : TaskFile.Find(source.Folder);
        _models[id] = Read(id, source).Within(source.MaxLength, source.MaxActiveSequences).Drafting(task);
    }

    /// <summary>Frees a model, if it is there. Weights that another stands on stay.</summary>
    public void Unload(string id)
    {
        if (!_models.TryRemove(id, out var hosted))
            return;
        hosted.Dispose();
        Traces?.Clear();
        NativeHeap.GiveBack();
    }

    /// <summary>Makes the model that a training trains, in place of an earlier one of its id.</summary>
    /// <exception cref="ArgumentException">The policy is to take the place of what it starts from or is compared with.</exception>
    public HostedModel AddPolicy(TrainingSpec spec, HostedModel from)
    {
        if (spec.Policy == spec.From || spec.Policy == spec.Reference)
            throw new ArgumentException($"'{spec.Policy}' cannot be trained in its own place: give the policy an id of its own");
        Unload(spec.Policy);
        var policy = NewPolicy(spec, from).Within(from.Encoder.MaxLength, from.MaxActiveSequences);
        policy.Training = spec;
        policy.IsLearning = true;
        if (spec.UnloadsStart && !device.IsCpu && policy.Model.Adapter is null)
            Unload(spec.From);
        return _models[spec.Policy] = policy;
    }

    /// <summary>
    /// After its last step a model is one of those that are not trained: as it would be if it were loaded from its folder,
    /// at version 0, without a value head and, where it was trained whole, in their type, so that a resumed run has what an
    /// uninterrupted one has.
    /// </summary>
    public void Freeze(HostedModel trained)
    {
        trained.Version = 0;
        trained.IsLearning = false;
        Traces?.Clear();
        var isWhole = trained.Model.Adapter is null;
        if (TryFind(trained.Id) != trained || !trained.HasValueHead && (!isWhole || device.FrozenType == ScalarType.Float32))
            return;
        var weights = isWhole ? new SharedWeights(Frozen(trained)) : trained.Weights;
        var adapter = trained.Model.Adapter is { } own ? WithoutHead(own) : null;
        var (tokenizer, dialogue) = (trained.Encoder.Tokenizer, trained.Encoder.Dialogue);
        _models[trained.Id] = NewModel(trained.Id, weights, adapter, tokenizer, dialogue)
            .Within(trained.Encoder.MaxLength, trained.MaxActiveSequences);
        trained.Dispose();
    }

    /// <summary>Writes a model: base weights as a Hugging Face folder, an adapter as a PEFT folder.</summary>
    public void Save(string model, string folder, string baseModelName, string origin)
    {
        // A value head serves its training only: what is left of it is a language model.
        var hosted = Find(model);
        var dropsHead = hosted.HasValueHead;
        IReadOnlyList<NamedArray> Saved(FlatBuffer buffer) => dropsHead ? WithoutHead(buffer) : buffer.ToArrays();
        // Models of the built-in worlds are asked here alone.
        var chat = ReferenceEquals(hosted.Encoder.Dialogue, DialogueTemplate.World) ? null : hosted.Encoder.ToJinja();
        if (hosted.Model.Adapter is { } adapter)
        {
            var config = adapter.Config with { ScalarHead = adapter.Config.ScalarHead && !dropsHead };
            AdapterFolder.Write(folder, config, baseModelName, Saved(adapter.Buffer), origin, chat);
        }
        else
        {
            var config = hosted.Model.Config with { ScalarHead = hosted.Model.Config.ScalarHead && !dropsHead };
            using var unpacked = hosted.Model.Weights.IsPacked ? hosted.Model.Weights.Clone() : null;
            ModelFolder.Write(folder, config, Saved((unpacked ?? hosted.Model.Weights).Buffer), hosted.Encoder.Tokenizer, origin, chat);
        }
    }

    /// <summary>
    /// Packs the matrices of all that generates: a host of many models does not hold two copies of each. What has ended keeps its
    /// own until another model begins, or weights may change. Where one of them cannot be packed, <paramref name="failed"/> is told, and
    /// the others are.
    /// </summary>
    public void PackGenerating(WorkerPool workers, Action<HostedModel, Exception> failed)
    {
        List<HostedModel> generating = [.. _models.Values.Where(m => m.IsGenerating)];
        if (generating.TrueForAll(_packed.Contains))
            return;
        ReleasePacked();
        foreach (var hosted in generating)
        {
            try
            {
                workers.Run(worker => hosted.Inference.Prepare(worker, workers.Count));
                _packed.Add(hosted);
            }
#pragma warning disable CA1031 // Whoever asked for the samples gets the failure.
            catch (Exception e)
#pragma warning restore CA1031
            {
                hosted.Model.Release(); // what was half packed
                failed(hosted, e);
            }
        }
    }

    /// <summary>Gives the packed matrices back: before weights may change.</summary>
    public void ReleasePacked()
    {
        foreach (var hosted in _packed)
            hosted.Model.Release();
        _packed.Clear();
    }

    public void Dispose()
    {
        ReleasePacked();
        Prefixes?.Release();
        foreach (var model in _models.Values)
            model.Dispose();
        _models.Clear();
        NativeHeap.GiveBack();
    }

    private bool Trains() => Models.Any(model => model.Training is not null);

    private static long BytesOf(FlatBuffer buffer) => buffer.Flat.NumberOfElements * buffer.Flat.ElementSize;

    private DecoderWeights Frozen(HostedModel trained)
    {
        if (!trained.HasValueHead)
            return trained.Model.Weights.Clone(device.FrozenType);
        var copy = new DecoderWeights(trained.Model.Config with { ScalarHead = false }, device.Torch, device.FrozenType);
        copy.Buffer.CopyFrom(WithoutHead(trained.Model.Weights.Buffer));
        return copy;
    }

    private LoraAdapter WithoutHead(LoraAdapter adapter)
    {
        var copy = new LoraAdapter(adapter.Model, adapter.Config with { ScalarHead = false }, device.Torch);
        copy.Buffer.CopyFrom(WithoutHead(adapter.Buffer));
        return copy;
    }

    private static IReadOnlyList<NamedArray> WithoutHead(FlatBuffer buffer) =>
        [.. buffer.ToArrays().Where(a => a.Name is not (TensorNames.Score or TensorNames.AdapterScore))];

    private HostedModel Read(string id, ModelSource source)
    {
        var named = source.DialogueTemplate;
        var idsOnly = named == ModelFolder.IdsOnly ? DialogueTemplate.Plain with { Name = named } : null;
        if (source.Initial is { } initial)
        {
            var drawn = DecoderWeights.Random(initial.Config, initial.Seed, device.Torch, device.FrozenType);
            return NewModel(id, new SharedWeights(drawn) { Traces = Traces }, null, initial.Tokenizer,
                idsOnly ?? (named == DialogueTemplate.Auto ? DialogueTemplate.World : DialogueTemplate.ByName(named)));
        }
        var folder = source.Folder ?? throw new ArgumentException($"model '{id}': neither a folder nor an initial model is given");
        if (source.Base is { } baseId)
        {
            var @base = Find(baseId);
            if (@base.Model.Adapter is not null)
                throw new ArgumentException($"model '{id}': '{baseId}' is an adapter itself; an adapter stands on whole weights");
            var adapter = source.Strength is { } strength
                ? new AdapterDeltas(folder, @base.Model.Config, strength).Load(@base.Model.Config, device.Torch)
                : AdapterFolder.Read(folder, @base.Model.Config, device.Torch);
            // A template that the base brings, or that was made for it, is the adapter's too.
            return NewModel(id, @base.Weights, adapter, @base.Encoder.Tokenizer,
                named == DialogueTemplate.Auto || named == @base.Encoder.Dialogue.Name ? @base.Encoder.Dialogue
                    : DialogueTemplate.ByName(named));
        }
        var config = ModelFolder.ReadConfig(folder);
        var text = idsOnly is not null ? new WordLevelTokenizer([WordLevelTokenizer.EndOfText, WordLevelTokenizer.Unknown], [])
            : ModelFolder.ReadTokenizer(folder, config);
        var dialogue = idsOnly ?? ModelFolder.ReadDialogue(folder, text, named, source.Date ?? time.GetLocalNow());
        dialogue = JinjaTemplate.Adjusted(dialogue, source.Thinking, source.Revision);
        // Sampling stops at whatever may end an answer: the configuration's tokens, and the template's.
        var ending = new PromptEncoder(text, dialogue, config.MaxPositionEmbeddings).EosToken;
        var ends = config.EosTokenIds.Union(ModelFolder.ReadGenerationEos(folder)).Append(ending).Distinct();
        config = config with { EosTokenIds = [.. ends] };
        var files = new WeightFiles(folder);
        var weights = ReadWeights(folder, config);
        return NewModel(id, new SharedWeights(weights) { Hash = new(files.Hash), Traces = Traces }, null, text,
            dialogue);
    }

    private DecoderWeights ReadWeights(string folder, DecoderConfig config)
    {
        var isCpu = device.Kernels is CpuKernels;
        using var reader = new WeightReader(folder, config, device.FrozenType, isCpu, isCpu && WeightDtypes.KeepsHalves(options.Dtype));
        if ((isCpu ? SystemMemory.Obtainable : device.Bytes - HeldBytes) is { } room && reader.Bytes > room)
            throw new IOException($"{folder} needs {reader.Bytes / 1e9:0.0} GB for its weights, and model host {options.Name} has "
                + $"{room / 1e9:0.0} GB left: free some memory, or take a quantized or smaller model");
        var period = TimeSpan.FromSeconds(2);
        using var shown = time.CreateTimer(_ => options.Say?.Invoke($"loading {reader.Bytes / 1e9:0.0} GB of weights: "
            + $"{100 * reader.Progress:0} %"), null, period, period);
        return reader.Read(device.Torch);
    }

    private HostedModel NewPolicy(TrainingSpec spec, HostedModel from)
    {
        var (tokenizer, dialogue) = (from.Encoder.Tokenizer, from.Encoder.Dialogue);
        var withHead = spec.Head != ScalarHead.None;
        if (spec.Lora is null && from.Model.Adapter is null)
        {
            var type = spec.Optimizer.MixedPrecision && !device.IsCpu ? device.FrozenType : ScalarType.Float32;
            var whole = withHead ? from.Model.Weights.CloneWithScalarHead(type) : from.Model.Weights.Clone(type);
            return NewModel(spec.Policy, new SharedWeights(whole), null, tokenizer, dialogue, spec.Head);
        }
        if (withHead && spec.Lora is null && from.Model.Score is null)
            throw new ArgumentException($"'{spec.From}' has an adapter without a scalar head: "
                + "merge it first, or train an adapter of another shape on its base");
        if (spec.Lora is not null && from.Model.Adapter is not null)
            throw new ArgumentException($"'{spec.From}' has an adapter already: continue training it (leave the adapter's shape out), or "
                + $"merge it first");
        var adapter = spec.Lora is { } lora
            ? LoraAdapter.Random(from.Model.Config, lora with { ScalarHead = withHead }, device.Torch, spec.Seed)
            : from.Model.Adapter!.Clone();
        return NewModel(spec.Policy, from.Weights, adapter, tokenizer, dialogue, spec.Head);
    }

    private HostedModel NewModel(string id, SharedWeights weights, LoraAdapter? adapter, TextTokenizer tokenizer,
        IDialogueTemplate dialogue, ScalarHead head = ScalarHead.None)
    {
        var config = weights.Weights.Config;
        var model = new DecoderModel(weights.Weights, adapter, device.Kernels) { Traces = weights.Traces };
        var encoder = new PromptEncoder(tokenizer, dialogue, config.MaxPositionEmbeddings);
        if (device.HasEightBits)
            weights.Weights.CopyToEightBits();
        var inference = device.HasEightBits ? new DecoderModel(weights.Weights, adapter, CpuKernels.EightBits) : null;
        var prefixes = options.CachesPrompts ? Prefixes : null;
        return new HostedModel(id, weights, adapter, model, encoder, device.Workers,
            decoder => new Lane(decoder, options.MaxForwardTokens, Budget, device.Graphs) { Prefixes = prefixes }, inference)
        {
            HasValueHead = head == ScalarHead.Value,
        };
    }
}
