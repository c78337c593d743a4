namespace SelfJudge.Modeling.Tensors;

/// <summary>A sign that this process computes, reads or writes, however long a single operation takes.</summary>
internal static class Progress
{
    private static long _count;

    /// <summary>Changes as long as something gets on.</summary>
    public static long Count => Volatile.Read(ref _count);

    // Of two threads one may be missed: that it changes is all that counts.
    public static void Advance() => _count++;
}
