namespace SelfJudge.Preferences.Sampling;

/// <summary>
/// A group of requests that a model host waits for and runs as one batch, ordered by ordinal. The batch does not depend on the order of
/// arrival, which makes a run repeat bit for bit. It is also as large as possible.
/// </summary>
/// <param name="Key">Unique to this batch.</param>
/// <param name="Size">How many requests belong to it.</param>
/// <param name="Ordinal">This request's position in the batch, from 0.</param>
public sealed record Cohort(string Key, int Size, int Ordinal)
{
    /// <summary>A cohort of the same members for one of their requests, under a derived key.</summary>
    public Cohort For(string what) => this with { Key = $"{Key}/{what}" };
}
