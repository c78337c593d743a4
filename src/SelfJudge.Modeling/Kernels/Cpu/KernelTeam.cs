using System.Runtime.ExceptionServices;

namespace SelfJudge.Modeling.Kernels.Cpu;

/// <summary>
/// Workers that compute one pass together. The first runs the pass, and each of its kernels divides its results among all of them. Every
/// result is computed by one worker in the usual order, so no bit depends on their number. They share activations and one gradient.
/// </summary>
/// <param name="runAll">Runs a body once for each worker, all at the same time.</param>
internal sealed class KernelTeam(int workers, Action<Action<int>> runAll)
{
    // Less work than this takes about as long as a meeting: multiplications of a product, and elements of any other kernel.
    private const long SmallProduct = 1 << 19, FewElements = 1 << 14;

    // Whole tiles, for both widths of vectors.
    private const int RowUnit = 24;

    [ThreadStatic]
    private static KernelTeam? _current;

    private readonly SpinningBarrier _barrier = new(workers);
    private Action<int>? _part; // null tells the helpers to leave
    private Exception? _failure;
    private int _parts, _taken;

    /// <summary>Computes one block of a product.</summary>
    public delegate void Multiply(MatrixView a, MatrixView b, MatrixView c, MatrixView add);

    /// <summary>Whether this thread's kernels are divided.</summary>
    public static bool IsAtHand => _current is not null;

    private int Workers => workers;

    /// <summary>Runs parts that write to different places, with the team of this thread if it has one.</summary>
    public static void ForEach(int parts, Action<int> part)
    {
        if (_current is { } team && parts > 1)
            team.Share(parts, part);
        else
            for (var i = 0; i < parts; i++)
                part(i);
    }

    /// <summary>The same for a kernel that treats each row by itself. Its body is given the first row and the end.</summary>
    public static void ForRows(int rows, long width, Action<int, int> body)
    {
        if (_current is { } team && (int)Math.Min(Math.Min(rows, team.Workers), rows * width / FewElements) is > 1 and var parts)
            team.Share(parts, i => body((int)((long)rows * i / parts), (int)((long)rows * (i + 1) / parts)));
        else
            body(0, rows);
    }

    /// <summary>The same for c = a·b, by blocks of c.</summary>
    public static void ForBlocks(MatrixView a, MatrixView b, MatrixView c, MatrixView add, Multiply multiply) =>
        ForBlocks(c, a.Columns, (row, rows, column, columns) =>
            multiply(a.Part(row, 0, rows, a.Columns), b.Part(0, column, b.Rows, columns),
                c.Part(row, column, rows, columns), add.Part(row, column, rows, columns)));

    /// <summary>The same with a body that is given a block's first row, rows, first column and columns.</summary>
    public static void ForBlocks(MatrixView c, int depth, Action<int, int, int, int> body)
    {
        var blocks = BlocksOf(c.Rows, c.Columns, depth, _current?.Workers ?? 1);
        ForEach(blocks.Count, i => body(blocks[i].Row, blocks[i].Rows, blocks[i].Column, blocks[i].Columns));
    }

    /// <summary>
    /// At most one block of a product's result for each worker, so that the largest block is as small as can be. Dividing columns is
    /// preferred, because workers that divide rows each pack the same weights.
    /// </summary>
    public static List<(int Row, int Rows, int Column, int Columns)> BlocksOf(int rows, int columns, int depth, int workers)
    {
        var most = (int)Math.Clamp((long)rows * columns * depth / SmallProduct, 1, workers);
        if (most == 1)
            return [(0, rows, 0, columns)];
        int tiles = Over(rows, RowUnit), panels = PackedMatrix.PanelsOf(columns);
        var across = Enumerable.Range(1, Math.Min(most, panels)).MinBy(n => (long)Over(panels, n) * (Over(tiles, most / n) + 1));
        return
        [
            .. from down in Cuts(rows, RowUnit, Math.Min(tiles, most / across))
               from side in Cuts(columns, PackedMatrix.PanelColumns, across)
               select (down.Start, down.Length, side.Start, side.Length),
        ];
    }

    /// <summary>Runs a pass on the first worker, with the help of the others.</summary>
    public void Run(Action pass) => runAll(worker =>
    {
        if (worker == 0)
            Lead(pass);
        else
            for (_barrier.SignalAndWait(); _part is not null; _barrier.SignalAndWait())
                TakeParts();
    });

    private static int Over(int count, int unit) => (count + unit - 1) / unit;

    private static IEnumerable<(int Start, int Length)> Cuts(int length, int unit, int parts)
    {
        int At(int i) => (int)Math.Min(length, (long)Over(length, unit) * i / parts * unit);
        return Enumerable.Range(0, parts).Select(i => (At(i), At(i + 1) - At(i)));
    }

    private void Lead(Action pass)
    {
        _current = workers > 1 ? this : null;
        try
        {
            pass();
        }
        finally
        {
            _current = null;
            _part = null;
            _barrier.SignalAndWait();
        }
    }

    private void Share(int parts, Action<int> part)
    {
        _parts = parts;
        _taken = 0;
        _failure = null;
        _part = part;
        _current = null; // what a part calls is not divided again
        _barrier.SignalAndWait();
        TakeParts();
        _current = this;
        if (_failure is { } failure)
            ExceptionDispatchInfo.Throw(failure);
    }

    private void TakeParts()
    {
        try
        {
            for (int i; (i = Interlocked.Increment(ref _taken) - 1) < _parts;)
                _part!(i);
        }
#pragma warning disable CA1031 // The first worker throws it, once nobody writes any more.
        catch (Exception e)
#pragma warning restore CA1031
        {
            _failure = e;
        }
        _barrier.SignalAndWait();
    }
}
