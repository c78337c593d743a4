using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Recipes;

namespace SelfJudge.Runs.Graders;

/// <summary>A grader of a silo. All its scores are checked here, and all its failures get its name.</summary>
/// <param name="definition">What it was opened from; null if it is a class of the silo's program.</param>
internal sealed class RegisteredGrader(string name, IGrader grader, GraderRecipe? definition = null) : IGrader, IDisposable
{
    // Sums and means of such scores stay finite in float32.
    private const double Largest = 1e15;

    public string Name => name;

    /// <summary>Its source when it was opened; empty if it has none.</summary>
    public string Code { get; } = definition is null ? "" : GraderSources.TextOf(definition);

    public GraderRecipe? Definition => definition;

    public async Task<IReadOnlyList<double?>> Score(Candidates candidates, CancellationToken cancellation)
    {
        try
        {
            // Not on the caller's thread, which may be a grain's.
            var scores = await Task.Run(() => grader.Score(candidates, cancellation), cancellation);
            return FindProblem(scores, candidates.Texts.Count) is { } problem ? throw new GraderException(problem) : scores;
        }
        catch (Exception e) when (!cancellation.IsCancellationRequested)
        {
            var what = e is GraderException ? e.Message : $"failed: {e.Message}";
            throw new GraderException(FailedRow.Named($"grader {name} {what}", candidates));
        }
    }

    /// <summary>What is wrong with the scores of so many completions; null if nothing is.</summary>
    public static string? FindProblem(IReadOnlyList<double?> scores, int completions)
    {
        if (scores.Count != completions)
            return $"gave {scores.Count} scores for {completions} completions";
        return scores.FirstOrDefault(score => score is { } given && !(Math.Abs(given) <= Largest)) is { } wrong
            ? $"gave the score {wrong}: give a number up to {Largest:0e0}, or null for none" : null;
    }

    public void Dispose() => (grader as IDisposable)?.Dispose();
}

/// <summary>Graders that a silo's operator has added since it started.</summary>
internal interface IAddedGraders
{
    /// <summary>Null if there is none of that name.</summary>
    RegisteredGrader? Find(string name);

    /// <summary>The grader under its recipe's name; null unless the operator has added exactly this one.</summary>
    RegisteredGrader? Find(GraderRecipe definition);
}
