using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;
using SelfJudge.Modeling.Tensors;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Kernels.Cpu;

/// <summary>
/// The delta rule token by token, so that reading a prompt and decoding give the same bits. The columns of a state do not depend on each
/// other, so a strip of them goes through a whole sequence at a time.
/// </summary>
internal sealed unsafe class SerialDeltaRule : IDeltaRule
{
    private const int Columns = DeltaHeads.StripColumns, Half = Simd.Lanes;

    // The gradient keeps every so many tokens' state, and computes those between them again.
    private const int Stretch = 16;

    public static SerialDeltaRule Instance { get; } = new();

    public Tensor Forward(Tensor rows, DeltaHeads heads, Chain[] chains, Tensor[]? states)
    {
        IndexCheck.Same(rows.size(1), heads.RowWidth, "columns of the delta rule's rows");
        var result = Ops.Empty(Ops.Cpu, ScalarType.Float32, rows.size(0), heads.ValueWidth);
        float* source = Ops.Address(rows), target = Ops.Address(result);
        var held = states?.Select(state => (nint)Ops.Address(state)).ToArray();
        KernelTeam.ForEach(heads.ValueHeads * heads.Strips, index =>
        {
            Progress.Advance();
            var strip = new Strip(heads, index);
            var fresh = Scratch.Open(strip.Floats).Take(strip.Floats);
            for (var i = 0; i < chains.Length; i++)
            {
                var chain = chains[i];
                var state = held is null ? Cleared(fresh, strip.Floats) : (float*)held[i] + (long)index * strip.Floats;
                for (var t = 0; t < chain.Rows.Length; t++)
                    strip.Step(source + (long)chain.Rows[t] * heads.RowWidth, state, state,
                        t < chain.Shared ? null : target + (long)chain.Rows[t] * heads.ValueWidth);
            }
        });
        return result;
    }

    public Tensor Backward(Tensor dOut, Tensor rows, DeltaHeads heads, Chain[] chains)
    {
        IndexCheck.Same(rows.size(1), heads.RowWidth, "columns of the delta rule's rows");
        IndexCheck.Same(dOut.NumberOfElements, rows.size(0) * heads.ValueWidth, "elements of the outputs' gradient");
        var result = Ops.ZerosLike(rows);
        float* source = Ops.Address(rows), d = Ops.Address(dOut), target = Ops.Address(result);
        var strips = heads.ValueHeads / heads.KeyHeads * heads.Strips;
        // Strips that share queries and keys add to the same elements, so one worker takes them in turn.
        KernelTeam.ForEach(heads.KeyHeads, head =>
        {
            for (var index = head * strips; index < (head + 1) * strips; index++)
                foreach (var chain in chains)
                    Backward(new Strip(heads, index), heads, chain, source, d, target);
        });
        return result;
    }

    private static void Backward(Strip strip, DeltaHeads heads, Chain chain, float* rows, float* dOut, float* dRows)
    {
        Progress.Advance();
        int length = chain.Rows.Length, stretches = (length + Stretch - 1) / Stretch;
        long size = strip.Floats;
        var scratch = Scratch.Open((stretches + Stretch + 2) * size);
        float* starts = scratch.Take((stretches + 1) * size), states = scratch.Take(Stretch * size);
        var dState = Cleared(scratch.Take(size), strip.Floats);
        long Row(int t) => (long)chain.Rows[t] * heads.RowWidth;
        Cleared(starts, strip.Floats);
        for (var t = 0; t < (stretches - 1) * Stretch; t++)
            strip.Step(rows + Row(t), starts + (t + Stretch - 1) / Stretch * size, starts + (t / Stretch + 1) * size, null);
        for (var first = (stretches - 1) * Stretch; first >= 0; first -= Stretch)
        {
            var count = Math.Min(Stretch, length - first);
            Simd.Copy(states, starts + first / Stretch * size, strip.Floats);
            for (var i = 1; i < count; i++)
                strip.Step(rows + Row(first + i - 1), states + (i - 1) * size, states + i * size, null);
            for (var t = first + count - 1; t >= first; t--)
                strip.StepBack(rows + Row(t), states + (t - first) * size,
                    t < chain.Shared ? null : dOut + (long)chain.Rows[t] * heads.ValueWidth, dState, dRows + Row(t));
        }
    }

    private static float* Cleared(float* state, int floats)
    {
        Simd.Clear(state, 0, floats);
        return state;
    }

    // Some columns of one head's state, [key dim, Columns], and where a row has what belongs to them.
    private readonly struct Strip
    {
        private readonly int _dim, _width, _query, _key, _value, _output, _strength, _decay;
        private readonly float _scale;

        public Strip(DeltaHeads heads, int index)
        {
            var (head, column) = (index / heads.Strips, index % heads.Strips * Columns);
            _dim = heads.KeyDim;
            _width = Math.Min(Columns, heads.ValueDim - column);
            _scale = 1 / MathF.Sqrt(heads.KeyDim);
            _query = head / (heads.ValueHeads / heads.KeyHeads) * _dim;
            _key = heads.KeyWidth + _query;
            _output = head * heads.ValueDim + column;
            _value = 2 * heads.KeyWidth + _output;
            _strength = 2 * heads.KeyWidth + heads.ValueWidth + head;
            _decay = _strength + heads.ValueHeads;
        }

        public int Floats => _dim * Columns;

        // The state after a token may be written over the one before it.
        [MethodImpl(MethodImplOptions.AggressiveOptimization)]
        public void Step(float* row, float* before, float* after, float* outputs)
        {
            float* query = row + _query, key = row + _key;
            var decay = MathF.Exp(row[_decay]);
            var written = Missing(row, before, decay).Times(row[_strength]);
            Line output = default;
            for (var i = 0; i < _dim; i++)
            {
                var line = Line.Load(before + i * Columns).Times(decay).Plus(written, key[i]);
                line.Store(after + i * Columns);
                output = output.Plus(line, query[i]);
            }
            if (outputs != null)
                output.Times(_scale).Store(outputs + _output, _width);
        }

        // dState is the gradient of the state after the token on entry, and of the one before it on return.
        [MethodImpl(MethodImplOptions.AggressiveOptimization)]
        public void StepBack(float* row, float* before, float* dOutputs, float* dState, float* dRow)
        {
            float* query = row + _query, key = row + _key;
            var decay = MathF.Exp(row[_decay]);
            var missing = Missing(row, before, decay);
            Line written = missing.Times(row[_strength]), dWritten = default;
            var dOutput = dOutputs == null ? default : Line.Load(dOutputs + _output, _width).Times(_scale);
            var along = Vector512.Sum(written.Products(dOutput));
            for (var i = 0; i < _dim; i++)
            {
                var dLine = Line.Load(dState + i * Columns).Plus(dOutput, query[i]);
                dLine.Store(dState + i * Columns);
                dWritten = dWritten.Plus(dLine, key[i]);
                dRow[_query + i] += decay * Vector512.Sum(Line.Load(before + i * Columns).Products(dOutput)) + key[i] * along;
            }
            var (dValue, dDecay) = (dWritten.Times(row[_strength]), Vector512<float>.Zero);
            for (var i = 0; i < _dim; i++)
            {
                Line dLine = Line.Load(dState + i * Columns), decayed = Line.Load(before + i * Columns).Times(decay);
                dRow[_key + i] += Vector512.Sum(dLine.Products(written) - decayed.Products(dValue));
                dLine = dLine.Plus(dValue, -key[i]);
                dDecay += dLine.Products(decayed);
                dLine.Times(decay).Store(dState + i * Columns);
            }
            Line.Load(dRow + _value, _width).Plus(dValue, 1).Store(dRow + _value, _width);
            dRow[_strength] += Vector512.Sum(dWritten.Products(missing));
            dRow[_decay] += Vector512.Sum(dDecay);
        }

        // v − α·Sᵀk: what the decayed state lacks of the token's value.
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        private Line Missing(float* row, float* state, float decay)
        {
            Line recalled = default;
            for (var i = 0; i < _dim; i++)
                recalled = recalled.Plus(Line.Load(state + i * Columns), row[_key + i]);
            return Line.Load(row + _value, _width).Plus(recalled, -decay);
        }
    }

    // One row of a strip.
    private readonly struct Line(Vector512<float> low, Vector512<float> high)
    {
        private readonly Vector512<float> _low = low, _high = high;

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public static Line Load(float* source) => new(Vector512.Load(source), Vector512.Load(source + Half));

        // With zeros beyond so many elements.
        public static Line Load(float* source, int count)
        {
            Line line = default;
            Simd.Copy((float*)&line, source, count);
            return line;
        }

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public void Store(float* target)
        {
            _low.Store(target);
            _high.Store(target + Half);
        }

        public void Store(float* target, int count)
        {
            var line = this;
            Simd.Copy(target, (float*)&line, count);
        }

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public Line Times(float factor) => new(_low * factor, _high * factor);

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public Line Plus(Line other, float factor) => new(Vector512.FusedMultiplyAdd(other._low, Vector512.Create(factor), _low),
            Vector512.FusedMultiplyAdd(other._high, Vector512.Create(factor), _high));

        // Their sum is the dot product.
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public Vector512<float> Products(Line other) => Vector512.FusedMultiplyAdd(_low, other._low, _high * other._high);
    }
}
