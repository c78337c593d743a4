namespace SelfJudge.Hosting.Clustering;

/// <summary>A grain storage that removes many states at once, whatever their versions.</summary>
internal interface IBulkRemoval
{
    /// <summary>The name of the states that come in bulk: prompts and answers.</summary>
    const string Records = "record";

    Task Remove(string stateName, IEnumerable<GrainId> grains);
}
