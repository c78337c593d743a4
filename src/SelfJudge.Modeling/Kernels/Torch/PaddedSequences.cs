namespace SelfJudge.Modeling.Kernels;

/// <summary>
/// Packed sequences as LibTorch's attention takes them: padded to the longest. Those that share beginnings are whole again, and so many
/// are taken at a time as the rows without sharing would be. The arguments are those of <see cref="IKernels.Attend"/>.
/// </summary>
internal sealed class PaddedSequences(int[] offsets, int[]? shared, HeldRows? held)
{
    /// <summary>Tokens of the longest sequence.</summary>
    public int Length => field > 0 ? field : field = Enumerable.Range(0, Sequences).Max(i => Known(i) + Own(i));

    /// <summary>Whether the rows are padded as they lie.</summary>
    public bool IsRectangle => (long)Sequences * Length == offsets[^1];

    private int Sequences => offsets.Length - 1;

    /// <summary>
    /// For each group of sequences, the row that stands at each place of its rectangle, and the place of each of its own rows. Held tokens
    /// count as rows after the packed ones.
    /// </summary>
    public IEnumerable<(int[] Padding, int[] Packing)> Indices()
    {
        var atATime = shared is null ? Sequences : Math.Max(1, offsets[^1] / Length);
        var path = new int[Length]; // the rows of the sequence's tokens
        for (var first = 0; first < Sequences; first += atATime)
        {
            var end = Math.Min(Sequences, first + atATime);
            var (padding, packing) = (new int[(end - first) * Length], new int[offsets[end] - offsets[first]]);
            for (var i = first; i < end; i++)
            {
                int begin = Known(i), at = (i - first) * Length;
                for (var t = 0; t < (held?.Count(i) ?? 0); t++)
                    path[begin - held!.Count(i) + t] = offsets[^1] + held.Offsets[i] + t;
                for (var t = 0; t < Own(i); t++)
                {
                    path[begin + t] = offsets[i] + t;
                    packing[offsets[i] - offsets[first] + t] = at + begin + t;
                }
                for (var t = 0; t < Length; t++)
                    padding[at + t] = path[t < begin + Own(i) ? t : 0]; // a row past the end repeats the first; nothing sees it
            }
            yield return (padding, packing);
        }
    }

    private int Known(int sequence) => (shared?[sequence] ?? 0) + (held?.Count(sequence) ?? 0);

    private int Own(int sequence) => offsets[sequence + 1] - offsets[sequence];
}
