using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;
using SelfJudge.Modeling.Tensors;
using static SelfJudge.Modeling.Kernels.Cpu.PackedMatrix;

namespace SelfJudge.Modeling.Kernels.Cpu;

/// <summary>
/// c = a·Wᵀ, plus a matrix where one is given, with W quantized and a rounded to eight bits. Within a block the products are whole numbers
/// and exact, so AVX2 and VNNI give the same bits, and a row has the same bits whatever rows are computed beside it.
/// </summary>
internal static unsafe class EightBitProduct
{
    /// <summary>The most neighbours that share a scale.</summary>
    public const int Block = 32;

    private const int Rows = EightBitRows.Rows;

    // Rows that are rounded at once. They stay in the second-level cache while one panel after the other is multiplied with them.
    private const int RowBlock = 16 * Rows;

    // Words of a panel that are asked for ahead of their use.
    private const int Ahead = 2048;

    private static readonly delegate*<in Operands, void>[] Tiles =
        [&Tile<One>, &Tile<Two>, &Tile<Three>, &Tile<Four>, &Tile<Five>, &Tile<Six>, &Tile<Seven>, &Tile<Eight>];

    /// <summary>Why it cannot be computed in this process; null where it can.</summary>
    public static string? Problem => Avx2.IsSupported && Fma.IsSupported ? null : "this processor has no AVX2";

    /// <summary>A matrix W [outputs, inputs] of bfloat16 in eight bits; null if its rows do not divide into blocks.</summary>
    public static QuantizedMatrix? Quantize(MatrixView weights)
    {
        if (weights.Columns % QuantizedRows.SmallestGroup != 0)
            return null;
        var block = BlockOf(weights.Columns);
        return new QuantizedMatrix(new QuantizedRows(weights.Rows, weights.Columns, 8, block, (row, codes, scales, _) =>
            QuantizeRow((ushort*)weights.Address(row, 0), block, codes, scales)));
    }

    /// <param name="b">Its codes are their own levels.</param>
    /// <param name="panels">The only ones that are multiplied, and that c has columns for.</param>
    public static void Multiply(MatrixView a, QuantizedMatrix b, MatrixView c, MatrixView add, Range panels)
    {
        var (first, end, columns) = MatrixProduct.PanelsOf(b.Outputs, panels);
        MatrixProduct.Check(a, b.Inputs, columns, c, add);
        if (a.ColumnStride != 1)
            throw new ArgumentException("rows of the first matrix must be contiguous");
        var block = BlockOf(b.GroupSize);
        var size = EightBitRows.SizeOf(b.Inputs, block);
        var scratch = Scratch.Open(Rows * PanelColumns + size * RowBlock / Rows);
        float* sums = scratch.Take(Rows * PanelColumns), rounded = scratch.Take(size * RowBlock / Rows);
        for (var start = 0; start < a.Rows; start += RowBlock)
        {
            Progress.Advance();
            var rows = Math.Min(RowBlock, a.Rows - start);
            for (var r = 0; r < rows; r += Rows)
                EightBitRows.At(rounded + r / Rows * size, b.Inputs)
                    .Fill(a.Part(start + r, 0, Math.Min(Rows, rows - r), b.Inputs), block, forNibbles: b.Bits == 4);
            for (var p = first; p < end; p++)
                for (int r = 0, column = (p - first) * PanelColumns; r < rows; r += Rows)
                {
                    var target = c.Part(start + r, column, Math.Min(Rows, rows - r), Math.Min(PanelColumns, columns - column));
                    Tiles[target.Rows - 1](new Operands(EightBitRows.At(rounded + r / Rows * size, b.Inputs), b.PanelAt(p), sums,
                        b.Inputs / block, block, b.GroupSize / block, b.Bits == 4));
                    Store(sums, target, add.From(start + r, column));
                }
        }
    }

    private static int BlockOf(int length) => Math.Min(Block, length & -length);

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static void QuantizeRow(ushort* row, int block, Span<sbyte> codes, Span<float> scales)
    {
        var values = stackalloc float[Block];
        fixed (sbyte* target = codes)
            for (var group = 0; group < scales.Length; group++, row += block)
            {
                for (var i = 0; i < block; i += Simd.Width)
                    (Avx2.ConvertToVector256Int32(row + i) << 16).AsSingle().Store(values + i);
                var largest = EightBitRows.Largest(values, block);
                scales[group] = largest / sbyte.MaxValue;
                for (var i = 0; i < block; i += Simd.Width)
                    *(long*)(target + group * block + i) = EightBitRows
                        .Codes(Avx.ConvertToVector256Int32(Vector256.Load(values + i) * EightBitRows.Inverse(largest))).AsInt64()[0];
            }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static void Store(float* sums, MatrixView target, MatrixView add)
    {
        for (var r = 0; r < target.Rows; r++, sums += PanelColumns)
        {
            if (add.Exists)
                Simd.AddScaled(sums, 1f, (float*)add.Address(r, 0), target.Columns);
            Simd.Copy((float*)target.Address(r, 0), sums, target.Columns);
        }
    }

    // The sums [rows, 48] of one panel.
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static void Tile<TRows>(in Operands o)
        where TRows : struct, ICount
    {
        new Span<float>(o.Sums, TRows.Value * PanelColumns).Clear();
        int* words = o.Words, codes = o.A.Words;
        float* factors = o.A.Factors, scales = o.Scales, offsets = o.Offsets;
        var blockWords = o.Block / (o.AreNibbles ? 8 : 4) * PanelColumns;
        for (int block = 0, inGroup = 0; block < o.Blocks; block++, words += blockWords, codes += o.Block / 4 * Rows, factors += 2 * Rows)
        {
            if (o.AreNibbles)
                AddNibbles<TRows>(words, blockWords, codes, scales, factors, o.Sums);
            else
                AddBytes<TRows>(words, blockWords, codes, scales, factors, o.Sums);
            for (var r = 0; offsets != null && r < TRows.Value; r++)
                Simd.AddScaled(o.Sums + r * PanelColumns, factors[Rows + r], offsets, PanelColumns);
            if (++inGroup < o.BlocksOfGroup)
                continue;
            inGroup = 0;
            scales += PanelColumns;
            offsets = offsets == null ? null : offsets + PanelColumns;
        }
    }

    // The instructions multiply unsigned bytes with signed ones, so each weight gives its sign to the activation.
    [MethodImpl(MethodImplOptions.AggressiveOptimization | MethodImplOptions.NoInlining)]
    private static void AddBytes<TRows>(int* words, int count, int* codes, float* scales, float* factors, float* sums)
        where TRows : struct, ICount
    {
        var ones = Vector256.Create((short)1);
        var ahead = words + Ahead;
        for (var column = 0; column < PanelColumns; column += Simd.Width)
        {
            var tile = default(Sums<TRows>);
            var a = codes;
            for (int* w = words + column, end = w + count; w < end; w += PanelColumns, a += Rows, ahead += Simd.Width)
            {
                Simd.Prefetch(ahead);
                var weights = Vector256.Load((sbyte*)w);
                tile.Add(new ByteProducts(Avx2.Abs(weights), weights, ones), a);
            }
            tile.AddTo(sums + column, Vector256.Load(scales + column), factors, areHalves: false);
        }
    }

    // Codes up to 15 are unsigned already, and a block's sums of pairs fit into 16 bits.
    [MethodImpl(MethodImplOptions.AggressiveOptimization | MethodImplOptions.NoInlining)]
    private static void AddNibbles<TRows>(int* words, int count, int* codes, float* scales, float* factors, float* sums)
        where TRows : struct, ICount
    {
        var mask = Vector256.Create((byte)15);
        var ahead = words + Ahead;
        for (var column = 0; column < PanelColumns; column += Simd.Width)
        {
            var tile = default(Sums<TRows>);
            var a = codes;
            for (int* w = words + column, end = w + count; w < end; w += PanelColumns, a += 2 * Rows, ahead += Simd.Width)
            {
                Simd.Prefetch(ahead);
                var weights = Vector256.Load(w);
                tile.Add(new NibbleProducts(weights.AsByte() & mask, (weights >>> 4).AsByte() & mask), a);
            }
            tile.AddTo(sums + column, Vector256.Load(scales + column), factors, areHalves: true);
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector256<sbyte> Broadcast(int* codes) => Avx.BroadcastScalarToVector256((float*)codes).AsSByte();

    private interface IProducts
    {
        Vector256<int> AddTo(Vector256<int> sum, int* codes);
    }

    [method: MethodImpl(MethodImplOptions.AggressiveInlining)]
    private readonly struct ByteProducts(Vector256<byte> sizes, Vector256<sbyte> signs, Vector256<short> ones) : IProducts
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public Vector256<int> AddTo(Vector256<int> sum, int* codes)
        {
            var signed = Avx2.Sign(Broadcast(codes), signs);
            return AvxVnni.IsSupported ? AvxVnni.MultiplyWideningAndAdd(sum, sizes, signed)
                : sum + Avx2.MultiplyAddAdjacent(Avx2.MultiplyAddAdjacent(sizes, signed), ones);
        }
    }

    [method: MethodImpl(MethodImplOptions.AggressiveInlining)]
    private readonly struct NibbleProducts(Vector256<byte> even, Vector256<byte> odd) : IProducts
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public Vector256<int> AddTo(Vector256<int> sum, int* codes) => (sum.AsInt16()
            + Avx2.MultiplyAddAdjacent(even, Broadcast(codes))
            + Avx2.MultiplyAddAdjacent(odd, Broadcast(codes + Rows))).AsInt32();
    }

    // Eight columns of each row, in registers.
    private struct Sums<TRows>
        where TRows : struct, ICount
    {
        private Vector256<int> _0, _1, _2, _3, _4, _5, _6, _7;

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public void Add<TProducts>(TProducts products, int* codes)
            where TProducts : struct, IProducts
        {
            _0 = products.AddTo(_0, codes);
            if (TRows.Value > 1)
                _1 = products.AddTo(_1, codes + 1);
            if (TRows.Value > 2)
                _2 = products.AddTo(_2, codes + 2);
            if (TRows.Value > 3)
                _3 = products.AddTo(_3, codes + 3);
            if (TRows.Value > 4)
                _4 = products.AddTo(_4, codes + 4);
            if (TRows.Value > 5)
                _5 = products.AddTo(_5, codes + 5);
            if (TRows.Value > 6)
                _6 = products.AddTo(_6, codes + 6);
            if (TRows.Value > 7)
                _7 = products.AddTo(_7, codes + 7);
        }

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public readonly void AddTo(float* sums, Vector256<float> scales, float* factors, bool areHalves)
        {
            AddRow(_0, sums, scales, factors, areHalves);
            if (TRows.Value > 1)
                AddRow(_1, sums + PanelColumns, scales, factors + 1, areHalves);
            if (TRows.Value > 2)
                AddRow(_2, sums + 2 * PanelColumns, scales, factors + 2, areHalves);
            if (TRows.Value > 3)
                AddRow(_3, sums + 3 * PanelColumns, scales, factors + 3, areHalves);
            if (TRows.Value > 4)
                AddRow(_4, sums + 4 * PanelColumns, scales, factors + 4, areHalves);
            if (TRows.Value > 5)
                AddRow(_5, sums + 5 * PanelColumns, scales, factors + 5, areHalves);
            if (TRows.Value > 6)
                AddRow(_6, sums + 6 * PanelColumns, scales, factors + 6, areHalves);
            if (TRows.Value > 7)
                AddRow(_7, sums + 7 * PanelColumns, scales, factors + 7, areHalves);
        }

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        private static void AddRow(Vector256<int> whole, float* sums, Vector256<float> scales, float* factor, bool areHalves) =>
            Fma.MultiplyAdd(
                Avx.ConvertToVector256Single(areHalves ? Avx2.MultiplyAddAdjacent(whole.AsInt16(), Vector256.Create((short)1)) : whole),
                scales * Avx.BroadcastScalarToVector256(factor), Vector256.Load(sums)).Store(sums);
    }

    private readonly struct Operands(EightBitRows a, QuantizedMatrix.Panel panel, float* sums, int blocks, int block, int blocksOfGroup,
        bool areNibbles)
    {
        public readonly EightBitRows A = a;
        public readonly int* Words = panel.Words;
        public readonly float* Scales = panel.Scales, Offsets = panel.Offsets, Sums = sums;
        public readonly int Blocks = blocks, Block = block, BlocksOfGroup = blocksOfGroup;
        public readonly bool AreNibbles = areNibbles;
    }
}
