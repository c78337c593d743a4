using System.Numerics.Tensors;
using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.Arm;
using SelfJudge.Modeling.Native;
using SelfJudge.Modeling.Tensors;
using static SelfJudge.Modeling.Kernels.Cpu.PackedMatrix;

namespace SelfJudge.Modeling.Kernels.Cpu;

/// <summary>
/// A quantized matrix W [outputs, inputs], transposed into the panels of a <see cref="PackedMatrix"/>, so that vector instructions alone
/// turn a part of it into float32. A word of a panel holds the codes of 4 or 8 neighbouring inputs of one output, the first in its lowest
/// bits.
/// </summary>
internal sealed unsafe class QuantizedMatrix
{
    private const int WordBits = 32, LineWords = 16;

    private readonly int _bits, _groupSize;
    private readonly float[]? _levels;

    // One panel after the other, as products read them: scales and offsets [groups, 48], then words [inputs / codes per word, 48].
    private readonly int[] _memory;
    private readonly int _factorWords, _panelWords;

    /// <exception cref="NotFiniteNumberException">A scale or an offset is NaN or infinite.</exception>
    public QuantizedMatrix(QuantizedRows source)
    {
        Outputs = source.Rows;
        Inputs = source.Columns;
        _bits = source.Bits;
        _groupSize = source.GroupSize;
        _levels = source.Levels;
        HasOffsets = source.HasOffsets;
        Bytes = BytesOf(source);
        _factorWords = source.Groups * PanelColumns * (HasOffsets ? 2 : 1);
        _panelWords = _factorWords + Inputs * _bits / WordBits * PanelColumns;
        _memory = GC.AllocateUninitializedArray<int>(checked((int)(Bytes / sizeof(int)) + LineWords), pinned: true);
        NativeHeap.PreferHugePages((nint)Start, Bytes);
        Parallel.For(0, PanelsOf(Outputs), index => Pack(source, index));
        Progress.Advance();
        if (!Enumerable.Range(0, PanelsOf(Outputs)).All(index => AreFinite(new(PanelAt(index).Scales, _factorWords)))
            || !AreFinite(_levels))
            throw new NotFiniteNumberException();
    }

    public int Outputs { get; }
    public int Inputs { get; }
    public int Bits => _bits;
    public int GroupSize => _groupSize;
    public bool HasOffsets { get; }

    /// <summary>Whether each code is its own level, so that products can be made of whole numbers.</summary>
    public bool IsLinear => _levels is null;

    public long Bytes { get; }

    // At a cache line.
    private int* Start => (int*)(((nint)Unsafe.AsPointer(ref _memory[0]) + 63) & ~63);

    /// <summary>The bytes that a matrix will take.</summary>
    public static long BytesOf(QuantizedRows source) => (long)PanelsOf(source.Rows) * PanelColumns
        * (source.Columns * source.Bits / 8 + sizeof(float) * source.Groups * (source.HasOffsets ? 2 : 1));

    /// <summary>Where a panel lies, as long as the matrix is alive.</summary>
    public Panel PanelAt(int index)
    {
        var start = Start + (long)index * _panelWords;
        return new Panel(start + _factorWords, (float*)start, HasOffsets ? (float*)start + _factorWords / 2 : null);
    }

    /// <summary>Writes a stretch of a panel as float32 [depth, 48], with zeros after the last output.</summary>
    /// <param name="first">The first input. It and the depth are multiples of 8.</param>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Dequantize(int index, int first, int depth, float* target, long stride)
    {
        var (panel, perWord) = (PanelAt(index), WordBits / _bits);
        var levels = _levels is null ? default : Vector512.Create(_levels);
        float* scales = panel.Scales, offsets = panel.Offsets;
        var words = panel.Words + first / perWord * PanelColumns;
        var (group, inGroup) = Math.DivRem(first, _groupSize);
        for (var input = 0; input < depth; input += perWord, words += PanelColumns, target += perWord * stride)
        {
            for (var column = 0; column < PanelColumns; column += Simd.Lanes)
            {
                Simd.Prefetch(words + column + 8 * PanelColumns);
                var at = group * PanelColumns + column;
                Vector512<float> scale = Vector512.Load(scales + at), offset = offsets is null ? default : Vector512.Load(offsets + at);
                var codes = Vector512.Load(words + column);
                var output = target + column;
                if (perWord == 4)
                    for (var i = 0; i < 4; i++, codes >>= 8, output += stride)
                        Vector512.FusedMultiplyAdd(scale, Vector512.ConvertToSingle(codes << 24 >> 24), offset).Store(output);
                else if (_levels is null)
                    for (var i = 0; i < 8; i++, codes >>= 4, output += stride)
                        Vector512.FusedMultiplyAdd(scale, Vector512.ConvertToSingle(codes & Vector512.Create(15)), offset)
                            .Store(output);
                else
                    for (var i = 0; i < 8; i++, codes >>= 4, output += stride)
                        Vector512.FusedMultiplyAdd(scale, LookUp(levels, codes & Vector512.Create(15)), offset).Store(output);
            }
            if ((inGroup += perWord) == _groupSize)
                (group, inGroup) = (group + 1, 0);
        }
    }

    /// <summary>The weights of one output, which are a token's embedding.</summary>
    public void Row(int output, Span<float> target)
    {
        var panel = PanelAt(output / PanelColumns);
        var column = output % PanelColumns;
        var perWord = WordBits / _bits;
        for (var i = 0; i < Inputs; i++)
        {
            var (word, at) = (panel.Words[i / perWord * PanelColumns + column] >> i % perWord * _bits, i / _groupSize * PanelColumns
                + column);
            var level = _bits == 8 ? (sbyte)word : _levels?[word & 15] ?? word & 15;
            target[i] = MathF.FusedMultiplyAdd(panel.Scales[at], level, HasOffsets ? panel.Offsets[at] : 0);
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector512<float> LookUp(Vector512<float> levels, Vector512<int> codes) => Simd.IsWide
        ? Vector512.Shuffle(levels, codes) : Vector512.Create(LookUp(levels, codes.GetLower()), LookUp(levels, codes.GetUpper()));

    // A shuffle gives 0 for an index outside its vector.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector256<float> LookUp(Vector512<float> levels, Vector256<int> codes) => AdvSimd.Arm64.IsSupported
        ? Vector256.Create(LookUpOnArm(levels, codes.GetLower()), LookUpOnArm(levels, codes.GetUpper()))
        : Vector256.Shuffle(levels.GetLower(), codes)
            | Vector256.Shuffle(levels.GetUpper(), codes - Vector256.Create(Simd.Width));

    // Arm looks up bytes: code c needs the bytes 4c to 4c + 3.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector128<float> LookUpOnArm(Vector512<float> levels, Vector128<int> codes)
    {
        var low = levels.GetLower().AsByte();
        var high = levels.GetUpper().AsByte();
        var bytes = (codes * 0x04040404 + Vector128.Create(0x03020100)).AsByte();
        return AdvSimd.Arm64.VectorTableLookup(
            (low.GetLower(), low.GetUpper(), high.GetLower(), high.GetUpper()), bytes).AsSingle();
    }

    private static bool AreFinite(ReadOnlySpan<float> values) => values.IsEmpty || TensorPrimitives.IsFiniteAll(values);

    private void Pack(QuantizedRows source, int index)
    {
        var perWord = WordBits / _bits;
        var mask = (1 << _bits) - 1;
        var groups = source.Groups;
        var panel = PanelAt(index);
        var firstRow = index * PanelColumns;
        new Span<float>(panel.Scales, _panelWords).Clear();
        var codes = new sbyte[Inputs];
        var scales = new float[groups];
        var offsets = new float[groups];
        for (var column = 0; column < Math.Min(PanelColumns, Outputs - firstRow); column++)
        {
            source.Read(firstRow + column, codes, scales, offsets);
            for (int input = 0, at = column; input < Inputs; at += PanelColumns)
                for (var shift = 0; shift < WordBits; shift += _bits)
                    panel.Words[at] |= (codes[input++] & mask) << shift;
            for (var group = 0; group < groups; group++)
            {
                panel.Scales[group * PanelColumns + column] = scales[group];
                if (HasOffsets)
                    panel.Offsets[group * PanelColumns + column] = offsets[group];
            }
        }
    }

    /// <param name="offsets">Null if the matrix has none.</param>
    internal readonly struct Panel(int* words, float* scales, float* offsets)
    {
        public int* Words => words;
        public float* Scales => scales;
        public float* Offsets => offsets;
    }
}
