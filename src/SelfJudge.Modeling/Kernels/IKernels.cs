using static TorchSharp.torch;

namespace SelfJudge.Modeling.Kernels;

/// <summary>The layout of attention heads in a row of the fused projection [q heads | k heads | v heads].</summary>
/// <param name="Heads">Query heads.</param>
/// <param name="KeyValueHeads">Key and value heads; a divisor of <paramref name="Heads"/> (grouped-query attention).</param>
/// <param name="HeadDim">Elements of a head.</param>
/// <param name="Window">The sliding window: how many tokens a token attends to, including itself; null for no limit.</param>
public readonly record struct HeadLayout(int Heads, int KeyValueHeads, int HeadDim, int? Window = null)
{
    public int QueryWidth => Heads * HeadDim;
    public int KeyValueWidth => KeyValueHeads * HeadDim;
    public int RowWidth => QueryWidth + 2 * KeyValueWidth;
    public int HeadsPerGroup => Heads / KeyValueHeads;
    public float Scale => 1f / MathF.Sqrt(HeadDim);

    /// <summary>A scaled score s becomes cap·tanh(s/cap); null leaves it as it is.</summary>
    public float? ScoreCap { get; init; }

    /// <summary>The first position that the token at a position attends to.</summary>
    public int FirstSeen(int position) => Window is { } window && position >= window ? position - window + 1 : 0;
}

/// <summary>
/// The operations of a decoder layer, forward and backward. Sequences are packed: their rows follow each other without padding, and offsets
/// [sequences + 1] say where each begins. T is the number of packed rows, D the model's width. Ids, positions, offsets and cache places are
/// bounds-checked, so memory outside a tensor is never read; an <see cref="ArgumentException"/> reports the invalid index.
/// </summary>
public interface IKernels
{
    /// <summary>Whether the kernels are written for a GPU, where every call is costly and large batches are cheap.</summary>
    bool AreForGpu => false;

    /// <summary>The type of the activations of a model whose base weights are of this type.</summary>
    ScalarType ActivationType(ScalarType weights) => ScalarType.Float32;

    /// <summary>The kernels for one pass of one batch. They may cache data for all layers in <paramref name="tensors"/>.</summary>
    IKernels ForPass(PassTensors tensors) => this;

    /// <summary>Embedding rows [T, D] of the token ids.</summary>
    Tensor Embed(Tensor table, int[] ids);

    /// <summary>Adds the rows of <paramref name="dOut"/> [T, D] to the gradient rows of their tokens.</summary>
    void EmbedBackward(int[] ids, Tensor dOut, Tensor dTable);

    /// <summary>Prepares a matrix for products with few rows, if that makes them faster. <see cref="WeightMatrix.Release"/> frees the
    /// prepared copy.</summary>
    void Prepare(WeightMatrix matrix);

    /// <summary>x·Wᵀ [T, outputs], plus <paramref name="residual"/> where given, in the type of x.</summary>
    Tensor Times(Tensor x, WeightMatrix matrix, Tensor? residual = null);

    /// <summary>dY·W [T, inputs], the gradient of <see cref="Times"/> with respect to x.</summary>
    Tensor TimesBackward(Tensor dY, WeightMatrix matrix);

    /// <summary>target ← target + scale·x·Wᵀ, for a float32 matrix. The target may be some columns of a wider tensor.</summary>
    void AddTimes(Tensor target, Tensor x, WeightMatrix matrix, float scale);

    /// <summary>dX ← dX + scale·dY·W, the gradient of <see cref="AddTimes"/> with respect to x.</summary>
    void AddTimesBackward(Tensor dX, Tensor dY, WeightMatrix matrix, float scale);

    /// <summary>dW ← dW + scale·dYᵀ·x, the gradient of <see cref="Times"/> with respect to the matrix.</summary>
    void AddWeightGradient(Tensor dW, Tensor dY, Tensor x, float scale = 1f);

    /// <summary>y ← y + bias, row by row.</summary>
    void AddBias(Tensor y, Tensor bias);

    /// <summary>dBias ← dBias + the sum of the rows of <paramref name="dY"/>, the gradient of <see cref="AddBias"/>.</summary>
    void AddBiasGradient(Tensor dBias, Tensor dY);

    /// <summary>result ← hidden·Wᵀ [T, vocabulary], in float32 on every device. With fewer bits, logits would be rounded to steps of one
    /// eighth.</summary>
    void LogitsInto(Tensor result, Tensor hidden, WeightMatrix head);

    /// <summary>x / sqrt(mean(x²) + eps) · weight, row by row.</summary>
    Tensor RmsNorm(Tensor x, Tensor weight, float eps);

    /// <summary>Adds the gradient of <see cref="RmsNorm"/> to <paramref name="dX"/> and, where it is trained, to
    /// <paramref name="dWeight"/>.</summary>
    void RmsNormBackward(Tensor dOut, Tensor x, Tensor weight, float eps, Tensor dX, Tensor? dWeight);

    /// <summary>
    /// Applies <see cref="RmsNorm"/> in place to each query and key head of every row, with separate weights [head dim] for queries and
    /// keys.
    /// </summary>
    void NormHeads(Tensor qkv, HeadLayout heads, Tensor queryWeight, Tensor keyWeight, float eps);

    /// <summary>
    /// Turns the gradient of the output of <see cref="NormHeads"/> into that of its input, in place. Also adds the gradients of the weights
    /// if they are trained.
    /// </summary>
    /// <param name="unnormed">[T, query and key width] The queries and keys before normalization.</param>
    void NormHeadsBackward(
        Tensor dQkv, Tensor unnormed, HeadLayout heads, Tensor queryWeight, Tensor keyWeight, float eps, Tensor? dQueryWeight,
            Tensor? dKeyWeight);

    /// <summary>Rotates the query and key heads of every row in place by its position (rotary embedding, the half-split form of Hugging
    /// Face checkpoints), as far as the table reaches; <paramref name="inverse"/> rotates back, which is the gradient.</summary>
    void Rotate(Tensor qkv, HeadLayout heads, int[] positions, RotaryTable table, bool inverse = false);

    /// <summary>
    /// Causal attention within each sequence, over its last <see cref="HeadLayout.Window"/> tokens if there is a window. With
    /// <paramref name="shared"/>, sequence i begins with the first shared[i] tokens of sequence i − 1, whose rows are not repeated. With
    /// <paramref name="held"/>, cached tokens come next, and then the sequence's own rows. Returns the heads' outputs [T, Heads·HeadDim]
    /// and the data that the backward pass needs, which on a CPU is the log-sum-exp of every row's scores [T, Heads]. With
    /// <paramref name="rows"/>, the results cover only those rows.
    /// </summary>
    (Tensor Out, Tensor Kept) Attend(
        Tensor qkv, HeadLayout heads, int[] offsets, int[]? shared = null, HeldRows? held = null, int[]? rows = null);

    /// <summary>The gradient [T, RowWidth] of <see cref="Attend"/> with respect to <paramref name="qkv"/>, without cached tokens.</summary>
    Tensor AttendBackward(Tensor dOut, Tensor qkv, Tensor @out, Tensor kept, HeadLayout heads, int[] offsets, int[]? shared = null);

    /// <summary>Appends the keys and values of the packed rows to the cache and attends to all that it holds of each sequence, or to
    /// the last <see cref="HeadLayout.Window"/> tokens. Sequence i lies in <paramref name="blocks"/>[i], which hold
    /// <paramref name="lengths"/>[i] tokens before the call. Returns [T, Heads·HeadDim].</summary>
    Tensor AttendCached(Tensor qkv, HeadLayout heads, int[] offsets, int[][] blocks, int[] lengths, CachedLayer cache);

    /// <summary>Copies a block of the cache into others.</summary>
    void CopyBlock(CachedLayer cache, int source, int[] targets);

    /// <summary>Copies keys and values of packed rows to the given places of <paramref name="target"/>, which is laid out as in
    /// <see cref="HeldRows"/>.</summary>
    void CopyKeysValues(Tensor qkv, HeadLayout heads, int[] rows, Tensor target, int[] places);

    /// <summary>silu(gate)·up for rows [gate | up].</summary>
    Tensor SwiGlu(Tensor gateUp);

    /// <summary>The gradient of <see cref="SwiGlu"/> with respect to its rows.</summary>
    Tensor SwiGluBackward(Tensor dOut, Tensor gateUp);

    /// <summary>gelu(gate)·up for rows [gate | up], with GELU in its approximation by tanh.</summary>
    Tensor GeGlu(Tensor gateUp);

    /// <summary>The gradient of <see cref="GeGlu"/> with respect to its rows.</summary>
    Tensor GeGluBackward(Tensor dOut, Tensor gateUp);

    /// <summary>log softmax(logits)[row, targets[row]] of every row.</summary>
    float[] TargetLogProbs(Tensor logits, int[] targets);

    /// <summary>softmax(logits)[rows[i], tokens[i]]. The logits may be overwritten.</summary>
    float[] Probabilities(Tensor logits, int[] rows, int[] tokens);

    /// <summary>Replaces logits by the gradient of Σ coefficients[row] · log softmax(logits)[row, targets[row]]. Returns what
    /// <see cref="TargetLogProbs"/> does.</summary>
    float[] TargetLogProbsBackward(Tensor logits, int[] targets, float[] coefficients);

    /// <summary>The sum of the squares of a flat tensor's elements, in double precision.</summary>
    double SumOfSquares(Tensor flat);

    /// <summary>One AdamW update (decoupled weight decay, bias correction by step, which counts from 1) of flat buffers.</summary>
    void AdamW(Tensor weights, Tensor gradient, Tensor mean, Tensor variance, AdamWStep step);
}

/// <summary>GELU by tanh is g·sigmoid(A·g + B·g³).</summary>
internal static class Gelu
{
    public const float A = 1.5957691216f, B = A * 0.044715f; // A = 2·√(2/π)
}

/// <summary>The settings of one AdamW update.</summary>
/// <param name="GradientScale">Factor on the gradient: 1, or what brings its norm to the clipping limit.</param>
/// <param name="DecayRanges">Where weight decay applies, as (start, length) in the flat buffer: matrices, not norms and biases.</param>
public sealed record AdamWStep(long Step, float LearningRate, float Beta1, float Beta2, float Epsilon, float WeightDecay,
    float GradientScale, IReadOnlyList<(long Start, long Length)> DecayRanges)
{
    /// <summary>The same update, restricted to a range of the flat buffers.</summary>
    public AdamWStep Within(long start, long length) => this with
    {
        DecayRanges = [.. from range in DecayRanges
                          let first = Math.Max(range.Start, start)
                          let end = Math.Min(range.Start + range.Length, start + length)
                          where first < end
                          select (first - start, end - first)],
    };
}

/// <summary>Keys [blocks, kv heads, head dim, block tokens] and values [blocks, kv heads, block tokens, head dim] of one layer.</summary>
public sealed record CachedLayer(Tensor Keys, Tensor Values)
{
    /// <summary>Tokens that a block holds.</summary>
    public const int BlockTokens = 32;
}

/// <summary>Cached tokens, whose rotated keys and values come from an earlier pass.</summary>
/// <param name="KeysValues">[tokens, 2·key and value width] The keys of all heads, then their values.</param>
/// <param name="Offsets">[sequences + 1] The start of each sequence's entries in <paramref name="Rows"/>.</param>
/// <param name="Rows">The row of each cached token in the keys and values, in sequence order.</param>
public sealed record HeldRows(Tensor KeysValues, int[] Offsets, int[] Rows)
{
    /// <summary>How many of a sequence's tokens are held.</summary>
    public int Count(int sequence) => Offsets[sequence + 1] - Offsets[sequence];
}
