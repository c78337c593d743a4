using System.Runtime.CompilerServices;

namespace SelfJudge.Modeling.Kernels.Cpu;

/// <summary>The product of some rows with one panel of a <see cref="PackedMatrix"/>, tile by tile.</summary>
/// <param name="stretch">So much of the depth is summed at a time, and then added to the result.</param>
internal readonly unsafe struct PanelProduct(uint* panel, bool isNarrow, int stretch, Prefetcher next = default)
{
    private const int Width = PackedMatrix.PanelColumns;

    // A tile of this depth takes long enough to have the place of its results fetched meanwhile.
    private const int LongDepth = 256;

    /// <summary>c = scale·a·panel (+ add), for the first 48 columns of c at most.</summary>
    /// <param name="tileStride">Elements from one tile's rows to the next one's, if <paramref name="a"/> is packed by tiles.</param>
    public void Multiply(MatrixView a, MatrixView c, float scale, MatrixView add, long? tileStride = null)
    {
        var buffer = stackalloc float[8 * Width];
        var columns = Math.Min(Width, c.Columns);
        var tiles = (a.Rows + RegisterTile.MaxRows - 1) / RegisterTile.MaxRows * (3 / RegisterTile.MaxStrips);
        var operands = new TileOperands { ARow = a.RowStride, ADepth = a.ColumnStride, IsNarrow = isNarrow, Scale = scale, Ahead = next };
        operands.Ahead.SpreadOver((long)tiles * a.Columns / RegisterTile.Chunk);
        var left = a.Floats;
        for (int row = 0, rows; row < a.Rows; row += rows, left += tileStride ?? rows * a.RowStride)
        {
            // The last two tiles share their rows evenly: with very few sums, each multiply-add would wait for the one before.
            rows = Math.Min(RegisterTile.MaxRows, a.Rows - row);
            if (tileStride is null && a.Rows - row - rows is var rest and > 0 && rest < rows)
                rows = (rows + rest + 1) / 2;
            for (int column = 0, width; column < columns; column += width)
            {
                width = Math.Min(RegisterTile.MaxStrips * RegisterTile.Strip, columns - column);
                operands.A = left;
                operands.B = panel + column;
                MatrixView target = c.Part(row, column, rows, width), sum = add.Part(row, column, rows, width);
                if (width % RegisterTile.Strip == 0)
                {
                    Tile(&operands, a.Columns, target, sum);
                    continue;
                }
                // The last columns fill no vector: they are computed beside the matrix.
                var beside = new MatrixView(buffer, rows, width, Width);
                if (sum.Exists)
                    sum.CopyTo(beside);
                Tile(&operands, a.Columns, beside, sum.Exists ? beside : default);
                beside.CopyTo(target);
            }
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void Tile(TileOperands* o, int depth, MatrixView c, MatrixView add)
    {
        for (var row = 0; row < c.Rows && depth >= LongDepth; row++)
            for (var column = 0; column < c.Columns; column += RegisterTile.Strip)
                Simd.Prefetch(c.Floats + row * c.RowStride + column);
        o->C = c.Floats;
        o->Add = add.Floats;
        (o->CRow, o->AddRow) = (c.RowStride, add.RowStride);
        for (var k = 0; k < depth; k += stretch)
        {
            o->Depth = Math.Min(stretch, depth - k);
            RegisterTile.Multiply(c.Rows, (c.Columns + RegisterTile.Strip - 1) / RegisterTile.Strip, o);
            o->A += stretch * o->ADepth;
            o->B += PackedMatrix.PanelWords(stretch, isNarrow);
            o->Add = o->C;
            o->AddRow = o->CRow;
        }
    }
}
