using System.Runtime.Intrinsics;
using SelfJudge.Modeling.Tensors;

namespace SelfJudge.Modeling.Kernels.Cpu;

/// <summary>
/// Products of matrices in float32: c = scale·a·b, plus a matrix where one is given. Every element is summed in the order
/// of depth, in stretches whose length depends on the depth alone, so a row of c has the same bits whatever rows are
/// computed beside it. On the calling thread, or with its <see cref="KernelTeam"/>.
/// </summary>
internal static unsafe class MatrixProduct
{
    // The longest stretch of depth. A panel of twice as much stays in the second-level cache.
    private const int MaxStretch = 512;

    // Elements of the rows that are multiplied with one panel after the other: they stay in the second-level cache too.
    private const int RowBlockElements = 192 * 576;

    // Whole tiles, for both widths of vectors.
    private const int RowUnit = 24;

    // Where a is read across its rows (the gradient of a matrix), so much depth and so many panels of b are packed at once.
    private const int DepthAcross = 256;
    private const int PanelsAcross = 32;

    // And so many tiles of its rows: they stay in the second-level cache while one panel after the other is multiplied with them.
    private const int TilesAcross = 16;

    /// <param name="add">[rows of a, columns of b], or default; it may be <paramref name="c"/>.</param>
    /// <param name="c">[rows of a, columns of b]; its rows are contiguous.</param>
    /// <exception cref="ArgumentException">The shapes do not fit together.</exception>
    public static void Multiply(MatrixView a, MatrixView b, MatrixView c, float scale = 1f, MatrixView add = default)
    {
        Check(a, b.Rows, b.Columns, c, add);
        if (KernelTeam.IsAtHand)
            Divide(a, b, c, scale, add);
        else
            MultiplyAlone(a, b, c, scale, add);
    }

    /// <summary>The same with a matrix that is packed already: where few rows are computed, packing would take most of the time.</summary>
    /// <param name="panels">The only ones that are multiplied, and that c has columns for; null is all.</param>
    public static void Multiply(MatrixView a, PackedMatrix b, MatrixView c, float scale = 1f, MatrixView add = default,
        Range? panels = null)
    {
        var (first, end, columns) = PanelsOf(b.Columns, panels);
        Check(a, b.Depth, columns, c, add);
        if (a.ColumnStride != 1)
            throw new ArgumentException("rows of the first matrix must be contiguous");
        var (stretch, slab) = Stretches(b.Depth);
        var block = Math.Min(8 * RowUnit, Simd.RoundDown(RowBlockElements / Math.Max(1, slab), RowUnit));
        for (var row = 0; row < a.Rows; row += block)
            for (var k = 0; k < b.Depth; k += slab)
            {
                Progress.Advance();
                var left = a.Part(row, k, Math.Min(block, a.Rows - row), Math.Min(slab, b.Depth - k));
                for (var p = first; p < end; p++)
                {
                    // While a panel is multiplied the next one is asked for: else its first use would wait for memory.
                    var next = p + 1 < end ? b.Panel(p + 1, k) : k + slab < b.Depth ? b.Panel(first, k + slab) : null;
                    var ahead = next == null ? default : Prefetcher.OfWords(next, PackedMatrix.PanelWords(slab, b.IsNarrow));
                    var (target, sum) = Targets(c, add, row, (p - first) * PackedMatrix.PanelColumns, isFirst: k == 0);
                    var panel = b.IsFloat16 ? b.Widened(p, k, left.Columns) : b.Panel(p, k);
                    new PanelProduct(panel, b.IsNarrow && !b.IsFloat16, stretch, ahead).Multiply(left, target, scale, sum);
                }
            }
    }

    /// <summary>The same with b = Wᵀ of a quantized matrix. The result has the bits of a product with its weights in float32.</summary>
    public static void Multiply(MatrixView a, QuantizedMatrix b, MatrixView c, MatrixView add, Range? panels = null)
    {
        var (first, _, columns) = PanelsOf(b.Outputs, panels);
        Check(a, b.Inputs, columns, c, add);
        var depth = Stretches(b.Inputs).Length;
        var size = PackedMatrix.PanelWords(depth, isNarrow: false);
        var panel = (uint*)Scratch.Open(size).Take(size);
        for (var k = 0; k < b.Inputs; k += depth)
        {
            Progress.Advance();
            var left = a.Part(0, k, a.Rows, Math.Min(depth, b.Inputs - k));
            for (var j = 0; j < columns; j += PackedMatrix.PanelColumns)
            {
                b.Dequantize(first + j / PackedMatrix.PanelColumns, k, left.Columns, (float*)panel, PackedMatrix.PanelColumns);
                var (target, sum) = Targets(c, add, 0, j, isFirst: k == 0);
                new PanelProduct(panel, isNarrow: false, depth).Multiply(left, target, 1f, sum);
            }
        }
    }

    private static void Divide(MatrixView a, MatrixView b, MatrixView c, float scale, MatrixView add) =>
        KernelTeam.ForBlocks(a, b, c, add, (left, right, target, sum) => MultiplyAlone(left, right, target, scale, sum));

    private static void MultiplyAlone(MatrixView a, MatrixView b, MatrixView c, float scale, MatrixView add)
    {
        if (a.ColumnStride == 1)
            ByPanels(a, b, c, scale, add);
        else
            ByRows(a, b, c, scale, add);
    }

    private static void ByPanels(MatrixView a, MatrixView b, MatrixView c, float scale, MatrixView add)
    {
        var (stretch, slab) = Stretches(b.Rows);
        var size = PackedMatrix.PanelWords(slab, b.IsNarrow);
        var memory = new SlabMemory(a, slab, b.Columns, size);
        var panel = memory.Panel;
        for (var k = 0; k < b.Rows; k += slab)
        {
            Progress.Advance();
            var left = memory.SlabAt(k);
            for (var j = 0; j < b.Columns; j += PackedMatrix.PanelColumns)
            {
                PackedMatrix.PackPanel(Source(k, j), panel, prefetches: false);
                var next = j + PackedMatrix.PanelColumns < b.Columns ? Source(k, j + PackedMatrix.PanelColumns) : Source(k + slab, 0);
                var (target, sum) = Targets(c, add, 0, j, isFirst: k == 0);
                new PanelProduct(panel, b.IsNarrow, stretch, Prefetcher.Of(next)).Multiply(left, target, scale, sum);
            }
        }

        MatrixView Source(int k, int j) =>
            b.Part(k, j, Math.Clamp(b.Rows - k, 0, slab), Math.Min(PackedMatrix.PanelColumns, b.Columns - j));
    }

    // Rows of a are packed, so that the elements of a tile lie side by side, and multiplied with one panel after the other.
    private static void ByRows(MatrixView a, MatrixView b, MatrixView c, float scale, MatrixView add)
    {
        int tile = RegisterTile.MaxRows, panels = Math.Min(PanelsAcross, PackedMatrix.PanelsOf(b.Columns));
        var panelSize = PackedMatrix.PanelWords(DepthAcross, b.IsNarrow);
        var scratch = Scratch.Open(panels * panelSize + DepthAcross * tile * TilesAcross);
        var packed = (uint*)scratch.Take(panels * panelSize);
        var rowsOfA = scratch.Take(DepthAcross * tile * TilesAcross);
        for (var k = 0; k < b.Rows; k += DepthAcross)
        {
            Progress.Advance();
            var stretch = Math.Min(DepthAcross, b.Rows - k);
            for (var first = 0; first < b.Columns; first += panels * PackedMatrix.PanelColumns)
            {
                var width = Math.Min(panels * PackedMatrix.PanelColumns, b.Columns - first);
                for (var j = 0; j < width; j += PackedMatrix.PanelColumns)
                    PackedMatrix.PackPanel(b.Part(k, first + j, stretch, Math.Min(PackedMatrix.PanelColumns, width - j)),
                        packed + j / PackedMatrix.PanelColumns * panelSize);
                for (var row = 0; row < a.Rows; row += tile * TilesAcross)
                {
                    var rows = Math.Min(tile * TilesAcross, a.Rows - row);
                    for (var r = 0; r < rows; r += tile)
                        Gather(a.Part(row + r, k, Math.Min(tile, rows - r), stretch), rowsOfA + r * stretch);
                    var left = new MatrixView(rowsOfA, stretch, rows, tile).Transposed;
                    for (var j = 0; j < width; j += PackedMatrix.PanelColumns)
                    {
                        var panel = packed + j / PackedMatrix.PanelColumns * panelSize;
                        var (target, sum) = Targets(c, add, row, first + j, isFirst: k == 0);
                        new PanelProduct(panel, b.IsNarrow, stretch).Multiply(left, target, scale, sum, tile * stretch);
                    }
                }
            }
        }
    }

    /// <summary>The place of a block of the result and of what it is added to: after the first stretch of depth that is the result so
    /// far.</summary>
    private static (MatrixView Target, MatrixView Add) Targets(MatrixView c, MatrixView add, int row, int column, bool isFirst)
    {
        var target = c.From(row, column);
        return (target, isFirst ? add.From(row, column) : target);
    }

    // target[i][j] = source[j, i] of the rows of one tile, in rows as long as a whole one has
    private static void Gather(MatrixView source, float* target)
    {
        var last = source.Rows - Vector128<float>.Count;
        bool isDense = source.RowStride == 1 && last >= 0, isWhole = isDense && source.Rows == Vector256<float>.Count;
        for (var i = 0; i < source.Columns; i++, target += RegisterTile.MaxRows)
        {
            var column = source.Floats + i * source.ColumnStride;
            if (isWhole)
                Vector256.Load(column).Store(target);
            else if (isDense)
            {
                // Fewer, in two vectors that may overlap.
                Vector128.Load(column).Store(target);
                Vector128.Load(column + last).Store(target + last);
            }
            else
                for (var j = 0; j < source.Rows; j++)
                    target[j] = column[j * source.RowStride];
        }
    }

    // The length of the stretches that are summed by themselves, which decides the bits, and the depth of a panel, which does not.
    // Two stretches share a panel, so that the result is written once and the matrix is read from beginning to end.
    internal static (int Length, int Slab) Stretches(int depth)
    {
        var count = (depth + MaxStretch - 1) / MaxStretch;
        var length = count <= 1 ? depth : Simd.RoundUp((depth + count - 1) / count, RegisterTile.Strip);
        return (length, count <= 2 ? depth : length);
    }

    /// <summary>Some panels of a matrix of so many columns, and how many columns they have.</summary>
    internal static (int First, int End, int Columns) PanelsOf(int columns, Range? panels)
    {
        var (first, count) = (panels ?? ..).GetOffsetAndLength(PackedMatrix.PanelsOf(columns));
        return (first, first + count, Math.Clamp(columns - first * PackedMatrix.PanelColumns, 0, count * PackedMatrix.PanelColumns));
    }

    internal static void Check(MatrixView a, int depth, int columns, MatrixView c, MatrixView add)
    {
        if (a.Columns != depth || c.Rows != a.Rows || c.Columns != columns
            || add.Exists && (add.Rows != c.Rows || add.Columns != c.Columns))
            throw new ArgumentException(
                $"the product of [{a.Rows}, {a.Columns}] and [{depth}, {columns}] does not fit [{c.Rows}, "
                + $"{c.Columns}]{(add.Exists ? $" and [{add.Rows}, {add.Columns}]" : "")}");
        if (a.IsNarrow || c.IsNarrow || add.IsNarrow || c.ColumnStride != 1 || add.Exists && add.ColumnStride != 1)
            throw new ArgumentException("only the second matrix of a product may be bfloat16, and rows of the result must be contiguous");
    }
}
