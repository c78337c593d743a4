using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Sampling;
using SelfJudge.Modeling.Tokenizers;
using SelfJudge.Preferences.Tasks;

namespace SelfJudge.Modeling.Hosting;

/// <summary>Base weights and how many hosted models stand on them.</summary>
internal sealed class SharedWeights(DecoderWeights weights)
{
    private int _users;

    public DecoderWeights Weights { get; } = weights;

    public string TypeName => $"{Weights.Type}";

    /// <summary>The hash of the files that they were read from; null if they were made in memory.</summary>
    public Lazy<string>? Hash { get; init; }

    /// <summary>Where samples on these weights leave their traces; null for weights that training changes.</summary>
    public TraceCache? Traces { get; init; }

    /// <summary>Where all models on these weights generate together; null if they cannot.</summary>
    public Lane? Lane { get; set; }

    public SharedWeights Use()
    {
        _users++;
        return this;
    }

    public void Release()
    {
        if (--_users > 0)
            return;
        Lane?.Dispose();
        Weights.Dispose();
    }
}

/// <summary>A model that a host has loaded. Its tensors and lanes belong to the device thread.</summary>
internal sealed class HostedModel : IDisposable
{
    private readonly SharedWeights _weights;
    private readonly LoraAdapter? _adapter;
    private long _version;
    private NgramDrafts? _drafts;

    public HostedModel(string id, SharedWeights weights, LoraAdapter? adapter, DecoderModel model, PromptEncoder encoder, int workers,
        Func<DecoderModel, Lane> newLane, DecoderModel? inference = null)
    {
        Id = id;
        _weights = weights.Use();
        _adapter = adapter;
        Model = model;
        Encoder = encoder;
        Inference = inference ?? model;
        Lanes = [.. Enumerable.Range(0, workers).Select(_ => newLane(Inference))];
        if (model.DecodesByScript)
        {
            ChoosingLane = newLane(model);
            ChoosingLane.DrawsOnHost = true;
        }
        if (model.DecodesByScript && workers == 1)
            weights.Lane ??= newLane(new DecoderModel(weights.Weights, null, model.Kernels));
    }

    public string Id { get; }
    public DecoderModel Model { get; }

    /// <summary>The same weights as they sample and judge: <see cref="Model"/> itself, unless that is done in eight bits.</summary>
    public DecoderModel Inference { get; }

    /// <summary>The model with its adapter off.</summary>
    public DecoderModel Bare => field ??=
        _adapter is null ? Model : new DecoderModel(Model.Weights, null, Model.Kernels) { Traces = Model.Traces };

    public PromptEncoder Encoder { get; private set; }
    public ModelDescription Description =>
        new(Model.Config, _adapter?.Config, Trained.Layout.Size)
        {
            HasScalarHead =
            Model.Score is not null
        };
    public SharedWeights Weights => _weights;

    /// <summary>What training changes: the adapter where there is one, else all weights.</summary>
    public FlatBuffer Trained => Model.Trained;

    /// <summary>Whether its scalar head is a value head, which is part of its training and not of the model.</summary>
    public bool HasValueHead { get; init; }

    /// <summary>What trains it, here or on another host; null where nothing does.</summary>
    public TrainingSpec? Training { get; set; }

    /// <summary>Whether its training has begun and not ended.</summary>
    public bool IsLearning { get; set; }

    /// <summary>One for each worker.</summary>
    public Lane[] Lanes { get; }

    /// <summary>For samples with a chooser, if the other lanes draw on the device. The first worker runs it.</summary>
    public Lane? ChoosingLane { get; }

    public IEnumerable<Lane> OwnLanes => ChoosingLane is null ? Lanes : Lanes.Append(ChoosingLane);

    public bool IsGenerating => OwnLanes.Any(l => !l.IsEmpty) || _weights.Lane?.Holds(Model) == true;

    /// <summary>What its jobs sample from now.</summary>
    public JobPolicy Policy =>
        new(Inference, Id, Version, MaxActiveSequences) { IsLearning = IsLearning, Drafts = _drafts };

    /// <summary>The lanes in which one worker generates with it.</summary>
    public IEnumerable<Lane> LanesOf(int worker) =>
        new[] { Lanes[worker], _weights.Lane, worker == 0 ? ChoosingLane : null }.OfType<Lane>();

    /// <summary>Read from any thread.</summary>
    public long Version
    {
        get => Interlocked.Read(ref _version);
        set => Interlocked.Exchange(ref _version, value);
    }

    /// <summary>Sequences that each lane generates at once, where the host's bound is not lower.</summary>
    public int MaxActiveSequences { get; private set; } = int.MaxValue;

    /// <summary>Keeps its prompts and examples to so many tokens, where that is fewer than its positions, and its lanes to so many
    /// sequences.</summary>
    public HostedModel Within(int? maxLength, int? maxActiveSequences)
    {
        MaxActiveSequences = maxActiveSequences ?? int.MaxValue;
        if (maxLength < Encoder.MaxLength)
            Encoder = new PromptEncoder(Encoder.Tokenizer, Encoder.Dialogue, maxLength.Value);
        return this;
    }

    /// <summary>Lets it draft its answers, if it has a task with examples.</summary>
    public HostedModel Drafting(TaskCard? task)
    {
        foreach (var (input, answer) in task?.Examples ?? [])
        {
            _drafts ??= new();
            _drafts.Learn(Encoder.Tokenizer.Encode(input), [.. Encoder.Tokenizer.Encode(answer), Encoder.EosToken]);
        }
        return this;
    }

    public void Dispose()
    {
        foreach (var lane in OwnLanes)
            lane.Dispose();
        _weights.Lane?.Drop(Model);
        _adapter?.Dispose();
        _weights.Release();
    }
}
