namespace SelfJudge.Hosting.Clustering;

/// <summary>Asks a store whether it would take a write, and changes nothing.</summary>
internal interface IStoreProbe : IDisposable
{
    string Product { get; }
    string Address { get; }

    /// <summary>Null if it would.</summary>
    Task<StoreTrouble?> Look(TimeSpan patience);
}
