using SelfJudge.Modeling.Kernels;
using SelfJudge.Modeling.Tensors;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Decoders;

/// <summary>
/// A decoder: an embedding, layers of blocks, a final norm and a head, with base weights and an optional adapter. The backward pass is
/// written explicitly next to the forward pass: it keeps only what it needs, adds directly into the gradient buffer, and leaves no graph of
/// temporaries to the garbage collector. Frozen base weights may be bfloat16 or quantized, and the kernels choose the type of activations;
/// hidden states, gradients and adapters are float32. Shapes: T packed tokens, D hidden size. All calls happen inside a dispose scope, on
/// one thread at a time per scope.
/// </summary>
/// <param name="positions">The maximum sequence length, if it differs from the configuration's.</param>
public sealed class DecoderModel(DecoderWeights weights, LoraAdapter? adapter, IKernels kernels, int? positions = null)
{
    private readonly int _positions = positions ?? weights.Config.MaxPositionEmbeddings;
    private readonly RotaryTable?[] _rotary = RotaryFrequencies.Tables(weights.Config, positions ?? weights.Config.MaxPositionEmbeddings);

    public DecoderWeights Weights { get; } = weights;
    public LoraAdapter? Adapter { get; } = adapter;
    public DecoderConfig Config => Weights.Config;
    public IKernels Kernels { get; } = kernels;

    /// <summary>The scalar head [1, D]: the adapter's if it has one, else that of the base weights; null if there is none.</summary>
    public Tensor? Score => Adapter?.Score ?? Weights.Score;

    /// <summary>Where its host keeps what sampling has computed; null if nowhere.</summary>
    internal TraceCache? Traces { get; init; }

    /// <summary>How many layers lie below its adapter, and so are those of the base model.</summary>
    internal int BareLayers { get; } = adapter?.Config.LayersBelow(weights.Config) ?? weights.Config.NumHiddenLayers;

    /// <summary>What training changes: the adapter where there is one, else all weights.</summary>
    internal FlatBuffer Trained => Adapter?.Buffer ?? Weights.Buffer;

    /// <summary>Whether it decodes by <see cref="ScriptOfStep"/>.</summary>
    internal bool DecodesByScript => Kernels.AreForGpu && Layer.HaveScripts(Config);

    /// <summary>Bytes of what <see cref="Prepare"/> made.</summary>
    internal long PreparedBytes => Matrices.Sum(m => m.Prepared?.Bytes ?? 0);

    private IEnumerable<WeightMatrix> Matrices =>
        [.. Weights.Matrices, Weights.Head, .. Adapter?.Parts.SelectMany(p => new[] { p.A, p.B }) ?? []];

    /// <summary>Hidden states [T, D] after the final norm. With a tape, what <see cref="Backward"/> needs is kept on it.</summary>
    public Tensor Hidden(PackedBatch batch, Tape? tape = null)
    {
        if (tape is not null && batch.Prefixes is not null)
            throw new ArgumentException("no gradient is taken of sequences whose beginnings a cache holds: pack them whole");
        return Hidden(batch, Packed(batch), tape, null);
    }

    /// <summary>
    /// Hidden states [rows, D] of the selected rows. For the other rows, the last layer computes only its first matrix product, which gives
    /// their keys and values.
    /// </summary>
    public Tensor HiddenOf(PackedBatch batch, int[] rows) => Hidden(batch, Packed(batch), null, rows);

    /// <summary>
    /// Hidden states [T, D] of sequences continued from their cache slots, to which the new tokens are appended; with
    /// <paramref name="rows"/>, those of these rows as in <see cref="HiddenOf"/>.
    /// </summary>
    public Tensor Hidden(PackedBatch batch, KvCache cache, int[] slots, int[]? rows = null) =>
        Hidden(batch, Cached(batch, cache, slots), null, rows, Config.Recurrent is null ? null : Array.ConvertAll(slots, cache.StateOf));

    /// <summary>
    /// The same for a model without recurrent blocks, which shows its states as <see cref="Observe"/> does.
    /// </summary>
    internal Tensor Hidden(PackedBatch batch, KvCache cache, int[] slots, int[]? rows, Action<int, Tensor> observe) =>
        Hidden(batch, Cached(batch, cache, slots), null, rows, observe: observe);

    /// <summary>The same for whole prompts, whose keys and values go to the slots of a <see cref="SlotCache"/>.</summary>
    internal Tensor Hidden(PackedBatch batch, SlotCache cache, int[] slots, int[]? rows)
    {
        var keep = cache.Writer(batch, slots);
        return Hidden(batch, (kernels, layer, heads, qkv, asked) =>
        {
            keep(layer, qkv);
            return kernels.Attend(qkv, heads, batch.Offsets, rows: asked);
        }, null, rows);
    }

    /// <summary>Shows the states [T, D] after each of the first layers, and returns the last of them after the final norm.</summary>
    /// <param name="observe">Gets the number of layers passed.</param>
    /// <param name="held">Gives a layer's keys and values of the tokens before the batch's.</param>
    internal Tensor Observe(PackedBatch batch, int depth, Action<int, Tensor> observe,
        Func<int, HeldRows>? held = null) =>
        Hidden(batch, held is null ? Packed(batch) : After(batch, held), null, null, depth: depth, observe: observe);

    /// <summary>
    /// As <see cref="Hidden(PackedBatch, Tape?)"/>, without the lower layers that sampling has computed. Only rows that
    /// predict a token are right, because a sample's last token never passed through the model.
    /// </summary>
    internal Tensor Predicting(PackedBatch batch, Tape? tape = null) =>
        Hidden(batch, Packed(batch), tape, null, start: LowerStates.Of(this, batch));

    /// <summary>The step from tokens to the next logits as a script, for rows with these adapters instead of the model's own.</summary>
    internal StepScript ScriptOfStep(IReadOnlyList<LoraAdapter?> adapters)
    {
        var script = new StepScript(Weights, adapters, layer => _rotary[layer]);
        script.End(Weights.Layers.Aggregate(script.Embed(), (x, layer) => layer.Script(script, x)));
        return script;
    }

    /// <summary>
    /// Adds the gradient of every trained parameter, given that of the hidden states [T, D]. Base weights are trained
    /// if <paramref name="base"/> is given, the adapter if <paramref name="adapterGradient"/> is.
    /// </summary>
    public void Backward(Tape tape, Tensor dHidden, DecoderWeights? @base, LoraAdapter? adapterGradient)
    {
        using var tensors = new PassTensors();
        var pass = PassOf(tape.Batch, Packed(tape.Batch), tensors) with
        {
            Gradient = @base,
            AdapterGradient = adapterGradient,
            Side = tape.Side,
            SideGradient = tape.Side?.ZerosLike(),
        };
        var dX = Ops.ZerosLike(tape.Last!);
        pass.NormBackward(TensorNames.FinalNorm(Config), Ops.To(dHidden, dX.dtype), tape.Last!, dX);
        for (var i = Weights.Layers.Count - 1; i >= tape.FirstLayer; i--)
        {
            using var scope = Ops.Scope();
            var layer = Weights.Layers[i];
            var at = i - tape.FirstLayer;
            layer.Backward(pass, tape.Checkpointing ? layer.Recompute(pass, tape.Inputs[at]) : tape.Layers[at], dX);
        }
        if (@base is null)
            return;
        LayerEmbeddings.Backward(pass, tape.Checkpointing ? tape.Inputs[0] : tape.Layers[0].Input, dX);
        Kernels.EmbedBackward(tape.Batch.Tokens, Scaled(dX, Config.EmbeddingScale), @base.Embedding);
    }

    /// <summary>Logits [rows, vocab] of hidden states [rows, D].</summary>
    public Tensor Logits(Tensor hidden)
    {
        var logits = Ops.Empty(hidden.device, ScalarType.Float32, hidden.size(0), Config.VocabSize);
        LogitsInto(logits, hidden);
        return logits;
    }

    /// <summary>Writes the logits of hidden states into an existing tensor.</summary>
    public void LogitsInto(Tensor logits, Tensor hidden)
    {
        Kernels.LogitsInto(logits, hidden, Weights.Head);
        Scaled(logits, Config.LogitScale);
        if (Config.LogitCap is { } cap)
            Ops.SoftCapInto(logits, cap);
    }

    /// <summary>The derivative of each logit with respect to the head's raw output, broadcast; null if it is 1.</summary>
    public Tensor? LogitsSlope(Tensor logits) =>
        Config.LogitCap is { } cap ? Ops.Affine(Ops.Multiply(logits, logits), -Config.LogitScale / cap / cap, Config.LogitScale)
        : Config.LogitScale != 1 ? Ops.FromArray([Config.LogitScale], logits.device, 1) : null;

    /// <summary>The gradient [rows, D] of the head's product with respect to the hidden states.</summary>
    public Tensor LogitsBackward(Tensor dProduct) => Kernels.TimesBackward(dProduct, Weights.Head);

    /// <summary>
    /// Prepares one worker's share of the matrices for products with few rows, as in generation. The weights must not change until
    /// <see cref="Release"/>.
    /// </summary>
    public void Prepare(int worker, int workers)
    {
        // The largest first, each to the worker that has least: of most models the head is as large as all layers together.
        var loads = new long[workers];
        foreach (var matrix in Matrices.Where(m => m.Quantized is null).OrderByDescending(m => m.Weight.NumberOfElements))
        {
            var least = Array.IndexOf(loads, loads.Min());
            loads[least] += matrix.Weight.NumberOfElements;
            if (least == worker)
                Kernels.Prepare(matrix);
        }
    }

    /// <summary>Frees what <see cref="Prepare"/> allocated, if anything.</summary>
    public void Release()
    {
        foreach (var matrix in Matrices)
            matrix.Release();
    }

    private LayerPass PassOf(PackedBatch batch, Attend attend, PassTensors tensors) =>
        new(Weights, Adapter, Kernels.ForPass(tensors), layer => _rotary[layer], batch, attend, tensors);

    private Tensor Hidden(PackedBatch batch, Attend attend, Tape? tape, int[]? rows, RecurrentState[]? states = null,
        int depth = int.MaxValue, Action<int, Tensor>? observe = null, LowerStates? start = null)
    {
        if (batch.Positions.Length > 0 && batch.Positions.Max() is var last && last >= _positions)
            throw new ArgumentException($"a sequence of {last + 1} tokens is longer than the {_positions} positions of the model");
        using var tensors = new PassTensors();
        var pass = PassOf(batch, attend, tensors) with { States = states };
        var x = start?.Rows ?? Scaled(pass.Embed(Weights.EmbeddingMatrix), Config.EmbeddingScale);
        pass = pass with { Side = SideStreams.Of(pass, x) };
        tape?.Side = pass.Side;
        foreach (var (index, layer) in Weights.Layers.Take(depth).Index().Skip(start?.Layers ?? 0))
        {
            var taping = index >= tape?.FirstLayer ? tape : null;
            var entered = x;
            x = Through(layer, layer == Weights.Layers[^1] ? pass with { Rows = rows } : pass, entered, taping);
            observe?.Invoke(index + 1, x);
            if (taping is null)
                entered.Dispose();
            else if (taping.Checkpointing)
                x = MoveDown(x);
        }
        if (tape is not null)
            tape.Last = x;
        return Ops.To(pass.Norm(TensorNames.FinalNorm(Config), x), ScalarType.Float32);
    }

    private static Tensor Through(Layer layer, LayerPass pass, Tensor x, Tape? tape)
    {
        using var scope = Ops.Scope();
        var kept = tape is { Checkpointing: false } ? new LayerTape() : null;
        var result = layer.Forward(pass, x, kept);
        if (kept is not null)
        {
            tape!.Layers.Add(kept);
            scope.MoveToOuter(kept.Made);
        }
        else
            tape?.Inputs.Add(x);
        return scope.MoveToOuter(result);
    }

    // To where the layer's own tensors lay, which are gone: those of the next layer do not quite fit between two outputs that are kept, and
    // a heap that has such a gap for every layer is a third larger.
    private static Tensor MoveDown(Tensor output)
    {
        var moved = Ops.Copy(output);
        output.Dispose();
        return moved;
    }

    // In place.
    private static Tensor Scaled(Tensor x, float factor)
    {
        if (factor != 1)
            Ops.ScaleInto(x, factor);
        return x;
    }

    // Within the batch's own sequences, and what a prefix cache has of them and is given.
    private static Attend Packed(PackedBatch batch) => (kernels, layer, heads, qkv, rows) =>
    {
        HeldRows? held = null;
        if (batch.Prefixes is { } prefixes)
        {
            held = new HeldRows(prefixes.Cache.Layer(layer), prefixes.Offsets, prefixes.Held);
            kernels.CopyKeysValues(qkv, heads, prefixes.Computed, held.KeysValues, prefixes.Places);
        }
        return kernels.Attend(qkv, heads, batch.Offsets, batch.Shared, held, rows);
    };

    private static Attend After(PackedBatch batch, Func<int, HeldRows> held) => (kernels, layer, heads, qkv, rows) =>
        kernels.Attend(qkv, heads, batch.Offsets, new int[batch.Sequences], held(layer), rows);

    // To all that the slots hold, to which the batch is appended.
    private static Attend Cached(PackedBatch batch, KvCache cache, int[] slots)
    {
        var lengths = Array.ConvertAll(slots, cache.Length);
        int[][] blocks = [.. slots.Select((slot, i) => cache.Extend(slot, batch.Offsets[i + 1] - batch.Offsets[i]))];
        return (kernels, layer, heads, qkv, rows) =>
            (LayerPass.RowsOf(kernels.AttendCached(qkv, heads, batch.Offsets, blocks, lengths, cache.Layer(layer)), rows), null);
    }
}
