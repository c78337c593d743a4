using System.Globalization;
using SelfJudge.Preferences.Judging;

namespace SelfJudge.Preferences.Recipes;

/// <summary>Graders by name, with the weights of their scores. As a judge it is written <c>grader:length*0.5,format</c>.</summary>
public sealed record GraderSum(IReadOnlyList<(string Name, double Weight)> Terms)
{
    /// <summary>The judge kind for graders.</summary>
    public const string Kind = "grader";

    public JudgeRef.Registered Judge => new(Kind, string.Join(',', Terms.Select(term =>
        term.Weight == 1 ? term.Name : string.Create(CultureInfo.InvariantCulture, $"{term.Name}*{term.Weight}"))));

    public static GraderSum Of(IEnumerable<GraderRecipe> graders) => new([.. graders.Select(grader => (grader.Name, grader.Weight))]);

    /// <summary>Parses the graders in a judge's name; null if it names another kind of judge.</summary>
    /// <exception cref="RecipeException">The name is not well formed.</exception>
    public static GraderSum? Parse(string judge) => JudgeRef.Registered.Parse(judge) is { Of: Kind, Argument: var terms }
        ? new GraderSum([.. terms.Split(',').Select(term => TermOf(term, judge))]) : null;

    /// <summary>Asks all graders at once.</summary>
    /// <param name="graders">Finds a grader by its name.</param>
    public async Task<GraderScores> Score(Func<string, IGrader> graders, Candidates candidates, CancellationToken cancellation)
    {
        var scores = await Task.WhenAll(Terms.Select(term => graders(term.Name).Score(candidates, cancellation)));
        return new GraderScores(Terms, scores);
    }

    private static (string, double) TermOf(string term, string judge) => term.Split('*') switch
    {
        [var name] when GraderRecipe.IsName(name) => (name, 1),
        [var name, var text] when GraderRecipe.IsName(name) && double.TryParse(text, CultureInfo.InvariantCulture, out var weight)
            && double.IsFinite(weight) => (name, weight),
        _ => throw new RecipeException($"judge {judge}: write the names of graders, such as {Kind}:format or {Kind}:format*2,length"),
    };
}
