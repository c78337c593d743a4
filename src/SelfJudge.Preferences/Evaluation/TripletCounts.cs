namespace SelfJudge.Preferences.Evaluation;

/// <summary>Counts the preference triplets of a step, a stage or a run by outcome.</summary>
/// <param name="Made">Arrived at the trainer for the first time.</param>
/// <param name="Trained">Went into an optimizer step.</param>
/// <param name="StaleRefused">Came from too old a policy.</param>
/// <param name="IdenticalSkipped">Matches of identical completions, which make no triplet.</param>
/// <param name="DuplicatesDropped">Arrived again.</param>
/// <param name="InconsistentSkipped">Comparisons whose two orders of presentation disagree, where the recipe requires that they
/// agree.</param>
public sealed record TripletCounts(long Made, long Trained, long StaleRefused, long IdenticalSkipped, long DuplicatesDropped,
    long InconsistentSkipped = 0)
{
    public static TripletCounts None { get; } = new(0, 0, 0, 0, 0);

    public static TripletCounts operator +(TripletCounts a, TripletCounts b) =>
        new(a.Made + b.Made, a.Trained + b.Trained, a.StaleRefused + b.StaleRefused, a.IdenticalSkipped + b.IdenticalSkipped,
            a.DuplicatesDropped + b.DuplicatesDropped, a.InconsistentSkipped + b.InconsistentSkipped);
}
