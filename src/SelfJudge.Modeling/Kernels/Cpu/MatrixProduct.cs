using System.Runtime.Intrinsics;
using SelfJudge.Modeling.Tensors;

namespace SelfJudge.Modeling.Kernels.Cpu;

/// <summary>
/// Products of matrices in float32: c = scale·a·b, plus a matrix where one is given. Every element is summed in the order
/// of depth, in stretches whose length depends on the depth alone, so a row of c has the same bits whatever rows are
/// computed beside it. On the calling thread, with its scratch memory.
/// </summary>
internal static unsafe class MatrixProduct
{
    // Of depth at a time: a panel of so much stays in the second-level cache.
    private const int MaxDepth = 512;

    // Rows that are multiplied with one panel after the other: they stay in the second-level cache too.
    private const int RowBlock = 192;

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
        if (a.ColumnStride == 1)
            ByPanels(a, b, c, scale, add);
        else
            ByRows(a, b, c, scale, add);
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
        var depth = Stretch(b.Depth);
        for (var row = 0; row < a.Rows; row += RowBlock)
            for (var k = 0; k < b.Depth; k += depth)
            {
                Progress.Advance();
                int rows = Math.Min(RowBlock, a.Rows - row), stretch = Math.Min(depth, b.Depth - k);
                var left = a.Part(row, k, rows, stretch);
                for (var p = first; p < end; p++)
                {
                    // While a panel is multiplied the next one is asked for: else its first use would wait for memory.
                    var panel = new Panel(b.Panel(p, k), b.IsNarrow);
                    var next = p + 1 < end ? new Panel(b.Panel(p + 1, k), b.IsNarrow) : panel;
                    var (target, sum) = Targets(c, add, row, (p - first) * PackedMatrix.PanelColumns, isFirst: k == 0);
                    TimesPanel(left, RegisterTile.MaxRows * left.RowStride, panel, Ahead.Packed(next, stretch), target, scale, sum);
                }
            }
    }

    /// <summary>The same with b = Wᵀ of a quantized matrix. The result has the bits of a product with its weights in float32.</summary>
    public static void Multiply(MatrixView a, QuantizedMatrix b, MatrixView c, MatrixView add, Range? panels = null)
    {
        var (first, _, columns) = PanelsOf(b.Outputs, panels);
        Check(a, b.Inputs, columns, c, add);
        var depth = Stretch(b.Inputs);
        var size = PackedMatrix.PanelWords(depth, isNarrow: false);
        var panel = new Panel((uint*)Scratch.Open(size).Take(size), isNarrow: false);
        for (var k = 0; k < b.Inputs; k += depth)
        {
            Progress.Advance();
            var left = a.Part(0, k, a.Rows, Math.Min(depth, b.Inputs - k));
            for (var j = 0; j < columns; j += PackedMatrix.PanelColumns)
            {
                b.Dequantize(first + j / PackedMatrix.PanelColumns, k, left.Columns, (float*)panel.Words, PackedMatrix.PanelColumns);
                var (target, sum) = Targets(c, add, 0, j, isFirst: k == 0);
                TimesPanel(left, RegisterTile.MaxRows * left.RowStride, panel, Ahead.Packed(panel, left.Columns), target, 1f, sum);
            }
        }
    }

    private static void ByPanels(MatrixView a, MatrixView b, MatrixView c, float scale, MatrixView add)
    {
        var depth = Stretch(b.Rows);
        var size = PackedMatrix.PanelWords(depth, b.IsNarrow);
        var panel = new Panel((uint*)Scratch.Open(size).Take(size), b.IsNarrow);
        for (var k = 0; k < b.Rows; k += depth)
        {
            Progress.Advance();
            var stretch = Math.Min(depth, b.Rows - k);
            var left = a.Part(0, k, a.Rows, stretch);
            for (var j = 0; j < b.Columns; j += PackedMatrix.PanelColumns)
            {
                PackedMatrix.PackPanel(b.Part(k, j, stretch, Math.Min(PackedMatrix.PanelColumns, b.Columns - j)), panel.Words);
                // What is packed next is asked for: the columns beside these, or the first ones of the next stretch.
                var isLast = j + PackedMatrix.PanelColumns >= b.Columns;
                var next = b.IsNarrow || b.ColumnStride != 1 ? Ahead.Packed(panel, stretch)
                    : Ahead.Unpacked(isLast ? b.From(k + depth, 0) : b.From(k, j + PackedMatrix.PanelColumns));
                var (target, sum) = Targets(c, add, 0, j, isFirst: k == 0);
                TimesPanel(left, RegisterTile.MaxRows * left.RowStride, panel, next, target, scale, sum);
            }
        }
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
                        var panel = new Panel(packed + j / PackedMatrix.PanelColumns * panelSize, b.IsNarrow);
                        var (target, sum) = Targets(c, add, row, first + j, isFirst: k == 0);
                        TimesPanel(left, tile * stretch, panel, Ahead.Packed(panel, stretch), target, scale, sum);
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

    // c[rows of a, up to 48 columns of the panel]; the rows of a tile begin aTile elements after those of the one before.
    private static void TimesPanel(MatrixView a, long aTile, Panel panel, Ahead next, MatrixView c, float scale, MatrixView add)
    {
        var buffer = stackalloc float[8 * PackedMatrix.PanelColumns];
        var columns = Math.Min(PackedMatrix.PanelColumns, c.Columns);
        var operands = new TileOperands
        {
            ARow = a.RowStride,
            ADepth = a.ColumnStride,
            A = a.Floats,
            Depth = a.Columns,
            IsNarrow = panel.IsNarrow,
        };
        var tiles = (a.Rows + RegisterTile.MaxRows - 1) / RegisterTile.MaxRows * (3 / RegisterTile.MaxStrips);
        for (int row = 0, tile = 0; row < a.Rows;)
        {
            var rows = Math.Min(RegisterTile.MaxRows, a.Rows - row);
            var target = c.Floats + row * c.RowStride;
            var sum = add.Exists ? add.Floats + row * add.RowStride : null;
            for (var column = 0; column < columns;)
            {
                var strips = Math.Min(RegisterTile.MaxStrips, Simd.RoundUp(columns - column, RegisterTile.Strip) / RegisterTile.Strip);
                var width = Math.Min(strips * RegisterTile.Strip, columns - column);
                operands.B = panel.Words + column;
                next.Share(tile++, tiles, &operands);
                if (width % RegisterTile.Strip == 0)
                {
                    operands.C = target + column;
                    operands.Add = sum == null ? null : sum + column;
                    (operands.CRow, operands.AddRow, operands.Scale) = (c.RowStride, add.RowStride, scale);
                    RegisterTile.Multiply(rows, strips, &operands);
                }
                else
                {
                    // The last columns fill no vector: they are computed beside the matrix.
                    operands.C = buffer;
                    operands.Add = null;
                    (operands.CRow, operands.Scale) = (PackedMatrix.PanelColumns, 1f);
                    RegisterTile.Multiply(rows, strips, &operands);
                    for (var r = 0; r < rows; r++)
                        for (var j = 0; j < width; j++)
                        {
                            var value = buffer[r * PackedMatrix.PanelColumns + j];
                            target[r * c.RowStride + column + j] = sum == null ? value * scale
                                : MathF.FusedMultiplyAdd(value, scale, sum[r * add.RowStride + column + j]);
                        }
                }
                column += width;
            }
            operands.A += aTile;
            row += rows;
        }
    }

    /// <summary>A panel of a packed matrix, or a stretch of its depth.</summary>
    private readonly struct Panel(uint* words, bool isNarrow)
    {
        public readonly uint* Words = words;
        public readonly bool IsNarrow = isNarrow;
    }

    /// <summary>What is asked for while a panel is multiplied: packed words, or a line in each of some rows, three times.</summary>
    private readonly struct Ahead(uint* words, long panelRows, long? rowStride)
    {
        public static Ahead Packed(Panel panel, int depth) =>
            new(panel.Words, PackedMatrix.PanelWords(depth, panel.IsNarrow) / PackedMatrix.PanelColumns, null);

        /// <summary>What a panel will be packed from: 48 columns of float32 beside each other.</summary>
        public static Ahead Unpacked(MatrixView matrix) => new((uint*)matrix.Floats, 0, matrix.RowStride);

        /// <summary>Gives one of the panel's tiles its part. Memory is then read all the time, and no line is asked for again.</summary>
        public void Share(int tile, int tiles, TileOperands* operands)
        {
            const int Width = PackedMatrix.PanelColumns;
            // Of two tiles each skips every third line, which the processor fetches with its neighbour.
            var step = rowStride is null ? Math.Min(Width / 2, (Width + tiles - 1) / tiles) : RegisterTile.Strip;
            var isDone = tile * step >= Width;
            operands->Ahead = isDone ? words : words + tile * step * (rowStride is null ? panelRows : 1);
            operands->AheadStep = isDone ? 0 : rowStride ?? step;
        }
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

    private static int Stretch(int depth)
    {
        var stretches = (depth + MaxDepth - 1) / MaxDepth;
        return stretches <= 1 ? depth : Simd.RoundUp((depth + stretches - 1) / stretches, RegisterTile.Strip);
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
