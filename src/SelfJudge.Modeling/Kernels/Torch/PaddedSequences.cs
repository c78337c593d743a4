namespace SelfJudge.Modeling.Kernels;

/// <summary>
/// Packed sequences as LibTorch's attention takes them: in rectangles, each of sequences of about the same length, padded to its longest.
/// Those that share beginnings are whole again. The arguments are those of <see cref="IKernels.Attend"/>.
/// </summary>
internal sealed class PaddedSequences(int[] offsets, int[]? shared, HeldRows? held)
{
    // A sequence joins a rectangle if at most this part of it, or so many tokens, would be padding. Each rectangle costs a GPU some calls.
    private const int PaddedPart = 5, FreePadding = 32;

    /// <summary>The sequences of each rectangle, the longest first. None has many more places than the batch has rows.</summary>
    public List<List<int>> Rectangles => field ??= Grouped();

    /// <summary>Whether the rows are a rectangle as they lie.</summary>
    public bool IsRectangle => (long)Sequences * Enumerable.Range(0, Sequences).Max(LengthOf) == offsets[^1];

    private int Sequences => offsets.Length - 1;

    public int LengthOf(int sequence) => Known(sequence) + Own(sequence);

    /// <summary>
    /// For each rectangle the row that stands at each of its places; and last, for each packed row its place in all rectangles together.
    /// Held tokens count as rows after the packed ones.
    /// </summary>
    public IEnumerable<int[]> Indices()
    {
        var paths = Paths();
        var packing = new int[offsets[^1]];
        var before = 0;
        foreach (var rectangle in Rectangles)
        {
            var length = LengthOf(rectangle[0]);
            var padding = new int[rectangle.Count * length];
            foreach (var (k, i) in rectangle.Index())
            {
                padding.AsSpan(k * length, length).Fill(paths[i][0]); // a row past the end repeats the first; nothing sees it
                paths[i].CopyTo(padding, k * length);
                for (var t = 0; t < Own(i); t++)
                    packing[offsets[i] + t] = before + k * length + Known(i) + t;
            }
            before += padding.Length;
            yield return padding;
        }
        yield return packing;
    }

    private List<List<int>> Grouped()
    {
        var rectangles = new List<List<int>>();
        foreach (var i in Enumerable.Range(0, Sequences).Where(i => Own(i) > 0).OrderByDescending(LengthOf))
        {
            if (rectangles is not [.., var last] || !Joins(i, last))
                rectangles.Add([]);
            rectangles[^1].Add(i);
        }
        return rectangles;
    }

    private bool Joins(int sequence, List<int> rectangle)
    {
        var length = LengthOf(rectangle[0]);
        return length - LengthOf(sequence) <= Math.Max(FreePadding, length / PaddedPart)
            && (shared is null || (rectangle.Count + 1L) * length <= offsets[^1]);
    }

    // The rows of each sequence's tokens.
    private int[][] Paths()
    {
        var paths = new int[Sequences][];
        for (var i = 0; i < Sequences; i++)
            paths[i] =
            [
                .. i > 0 ? paths[i - 1].AsSpan(0, shared?[i] ?? 0) : [],
                .. held is null ? [] : Enumerable.Range(offsets[^1] + held.Offsets[i], held.Count(i)),
                .. Enumerable.Range(offsets[i], Own(i)),
            ];
        return paths;
    }

    private int Known(int sequence) => (shared?[sequence] ?? 0) + (held?.Count(sequence) ?? 0);

    private int Own(int sequence) => offsets[sequence + 1] - offsets[sequence];
}
