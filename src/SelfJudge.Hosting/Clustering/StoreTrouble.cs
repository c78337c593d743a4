namespace SelfJudge.Hosting.Clustering;

/// <summary>Why a store does not take a write.</summary>
/// <param name="State">One word, for <c>/health</c>.</param>
/// <param name="Condition">What follows the store's name in a sentence.</param>
internal sealed record StoreTrouble(string State, string Condition)
{
    public static readonly StoreTrouble Away = new("away", "does not answer");
    public static readonly StoreTrouble Full = new("full", "is full: delete batches, or give it more room");
    public static readonly StoreTrouble ReadOnly = new("read-only", "is read-only");

    /// <param name="reason">The server's own.</param>
    public static StoreTrouble Refusing(string reason) => new("refusing", $"refuses work: {reason}");
}

/// <summary>A store has failed. Unlike its client's exceptions, this one can travel between silos.</summary>
[GenerateSerializer, Alias("sj.StoreException")]
internal sealed class StoreException(string message) : OrleansException(message)
{
    [Id(0)]
    public bool IsFull { get; init; }

    /// <summary>Also tells the silo's watch, whose own probe writes too little to meet every refusal.</summary>
    public static StoreException Report(string product, StoreTrouble trouble, StoreWatch? watch)
    {
        watch?.Hear(trouble);
        return new StoreException($"the cluster's {product} {trouble.Condition}")
        {
            IsFull = trouble == StoreTrouble.Full,
        };
    }
}
