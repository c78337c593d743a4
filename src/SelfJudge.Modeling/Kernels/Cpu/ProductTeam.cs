using System.Runtime.ExceptionServices;

namespace SelfJudge.Modeling.Kernels.Cpu;

/// <summary>
/// Workers that compute their large products together. With few sequences each, they would all read every weight and mostly wait for
/// memory. In a team they meet at each product, and each multiplies its share of the matrix with the rows of all. A worker without
/// sequences helps too. No bit of a result changes.
/// </summary>
/// <param name="runAll">Runs a body once for each worker, all at the same time.</param>
internal sealed unsafe class ProductTeam(int workers, Action<Action<int>> runAll, TimeProvider time)
{
    /// <summary>A worker with more rows than this is kept busy by arithmetic, and gains nothing from the rows of others.</summary>
    public const int FewRows = 32;

    /// <summary>Elements of the smallest matrix that takes longer to read than workers take to meet.</summary>
    public const int LargeMatrix = 1 << 17;

    // Workers that have held each other up make some runs apart: more each time in a row, up to so many.
    private const int MostRunsApart = 64;

    [ThreadStatic]
    private static (ProductTeam Team, int Worker)? _member;

    private readonly WeightProduct?[] _asked = new WeightProduct?[workers];
    private readonly Exception?[] _failures = new Exception?[workers];
    private readonly float[][] _gathered = [.. Enumerable.Repeat(Array.Empty<float>(), workers)];
    private readonly SpinningBarrier _barrier = new(workers);
    private readonly (long Computing, long WithWaiting)[] _ticks = new (long, long)[workers];
    private int _runsApart, _lastRunsApart;

    /// <summary>Computes a product with the team of this thread, if it has one and the matrix is large.</summary>
    public static bool TryCompute(WeightProduct product)
    {
        if (_member is not var (team, worker) || product.X.Rows == 0 || (long)product.X.Columns * product.Y.Columns < LargeMatrix)
            return false;
        team.Meet(worker, product);
        if (Array.Find(team._failures, failure => failure is not null) is { } failed)
            ExceptionDispatchInfo.Throw(failed);
        return true;
    }

    /// <summary>Runs a body on every worker. A body must not wait for another one.</summary>
    /// <param name="busy">How many workers have work of their own.</param>
    public void Run(Action<int> body, int busy)
    {
        if (_runsApart > 0)
        {
            _runsApart--;
            runAll(body);
            return;
        }
        Array.Clear(_ticks);
        runAll(worker => Join(worker, body));
        // Where other programs take a core, the whole team waits for that one worker at every product.
        var isHeldUp = _ticks.Max(t => t.WithWaiting) > _ticks.Min(t => t.Computing) * Math.Max(2, workers / Math.Max(1, busy));
        _runsApart = _lastRunsApart = isHeldUp ? Math.Clamp(4 * _lastRunsApart, 1, MostRunsApart) : 0;
    }

    private void Join(int worker, Action<int> body)
    {
        _member = (this, worker);
        try
        {
            body(worker);
        }
        finally
        {
            _member = null;
            while (Meet(worker, null))
            {
            }
        }
    }

    // Returns false when nobody has a product any more.
    private bool Meet(int worker, WeightProduct? product)
    {
        _asked[worker] = product;
        _barrier.SignalAndWait();
        if (!Array.Exists(_asked, asked => asked.HasValue))
            return false;
        _failures[worker] = null;
        var started = time.GetTimestamp();
        try
        {
            // Few rows for the same matrix are multiplied as one.
            foreach (var alike in _asked.OfType<WeightProduct>().Index()
                .GroupBy(p => (p.Item.Matrix, p.Item.Add.Exists, p.Item.X.Rows > FewRows ? p.Index : -1)))
                ComputeShare(worker, [.. alike.Select(p => p.Item)]);
        }
#pragma warning disable CA1031 // Those who asked get the failure; the others must not be left waiting.
        catch (Exception e)
#pragma warning restore CA1031
        {
            _failures[worker] = e;
        }
        _ticks[worker].Computing += time.GetTimestamp() - started;
        _barrier.SignalAndWait();
        _ticks[worker].WithWaiting += time.GetTimestamp() - started;
        return true;
    }

    // Workers divide the panels. Where they are more than the panels, or the rows are many, groups of them divide the rows first.
    private void ComputeShare(int worker, WeightProduct[] products)
    {
        var (all, rows) = (products[0], products.Sum(product => product.X.Rows));
        var groups = Math.Clamp(Math.Max(rows / (3 * FewRows), workers / PackedMatrix.PanelsOf(all.Y.Columns)), 1, Math.Min(workers, rows));
        var group = ((worker + 1) * groups - 1) / workers;
        int firstPeer = group * workers / groups, peers = (group + 1) * workers / groups - firstPeer, peer = worker - firstPeer;
        int firstRow = rows * firstPeer / workers, endRow = rows * (firstPeer + peers) / workers;
        for (int part = 0, start = 0; part < all.Parts; start += all.ColumnsOf(part++))
        {
            var panels = PackedMatrix.PanelsOf(all.ColumnsOf(part));
            var own = (panels * peer / peers)..(panels * (peer + 1) / peers);
            var (first, _, columns) = MatrixProduct.PanelsOf(all.ColumnsOf(part), own);
            var (blocks, at) = (new List<WeightProduct>(), 0);
            foreach (var product in products)
            {
                int from = Math.Max(firstRow - at, 0), to = Math.Min(endRow - at, product.X.Rows);
                if (from < to && columns > 0)
                    blocks.Add(product.Part(from, to - from, start + first * PackedMatrix.PanelColumns, columns));
                at += product.X.Rows;
            }
            if (blocks.Count == 1)
                blocks[0].Compute(part, own);
            else if (blocks.Count > 1)
                ComputeAsOne(worker, blocks, part, own);
        }
    }

    private void ComputeAsOne(int worker, List<WeightProduct> blocks, int part, Range panels)
    {
        int rows = blocks.Sum(block => block.X.Rows), depth = blocks[0].X.Columns, columns = blocks[0].Y.Columns;
        if (_gathered[worker].Length < rows * (depth + columns))
            _gathered[worker] = new float[rows * (depth + columns)];
        fixed (float* memory = _gathered[worker])
        {
            MatrixView x = new(memory, rows, depth, depth), y = new(memory + rows * depth, rows, columns, columns);
            for (int i = 0, at = 0; i < blocks.Count; at += blocks[i++].X.Rows)
            {
                blocks[i].X.CopyTo(x.From(at, 0));
                if (blocks[i].Add.Exists)
                    blocks[i].Add.CopyTo(y.From(at, 0));
            }
            (blocks[0] with { X = x, Y = y, Add = blocks[0].Add.Exists ? y : default }).Compute(part, panels);
            for (int i = 0, at = 0; i < blocks.Count; at += blocks[i++].X.Rows)
                y.Part(at, 0, blocks[i].X.Rows, columns).CopyTo(blocks[i].Y);
        }
    }
}
