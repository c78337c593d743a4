using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Graders;
using SelfJudge.Runs.Worlds;

namespace SelfJudge.Runs.Judging;

/// <summary>
/// The graders of a silo as a kind of judge. Only the silo's operator registers them, and a recipe only names them. So no caller can make a
/// silo start a program or reach an address. A console is the operator of the silo that it starts for itself.
/// </summary>
internal sealed class GraderKind(IEnumerable<RegisteredGrader> registered, IAddedGraders? added = null) : JudgeKind
{
    private readonly List<RegisteredGrader> _graders = [new(JudgeRef.Oracle.Word, new OracleGrader()), .. registered];

    public override string Name => GraderSum.Kind;

    public override JudgeAbilities Abilities => JudgeAbilities.Scores | JudgeAbilities.Probabilities;

    /// <summary>Where scores are stored and looked up, if they are a run's.</summary>
    private GraderScoreLog? Log { get; init; }

    /// <summary>The same graders for one run.</summary>
    public GraderKind Storing(GraderScoreLog log, Recipe recipe)
    {
        CheckRegistered(recipe);
        var own = recipe.Judge.Graders.Select(grader => added?.Find(grader)).OfType<RegisteredGrader>();
        return new GraderKind([.. _graders.Skip(1), .. own], added) { Log = log };
    }

    /// <exception cref="GraderException">The silo has no such grader.</exception>
    public IGrader Find(string name)
    {
        var grader = Registered(name);
        // The oracle costs nothing, and would only fill the file.
        return Log is null || grader == _graders[0] ? grader : Log.Around(name, grader, grader.Code);
    }

    // The graders are found when they are asked. A run asks on its own silo, so its model hosts need not have them.
    public override IJudge Open(JudgeRef judge) => new Summing(GraderSum.Parse(judge.Name)!, this);

    public override Task Check(JudgeRef judge, IReadOnlyList<Turn> prompt) =>
        GraderSum.Parse(judge.Name)!.Score(Find, Trial(prompt) with { Ids = new SampledIds([], [[0], [1]]) }, CancellationToken.None);

    /// <exception cref="RecipeException">The recipe has a grader that the silo does not have.</exception>
    public void CheckRegistered(Recipe recipe)
    {
        foreach (var grader in recipe.Judge.Graders.Where(grader => grader.IsDefined && added?.Find(grader) is null))
            if (_graders.Find(own => own.Name == grader.Name)?.Definition?.IsSameAs(grader) != true)
                throw new RecipeException($"judge.graders: {grader.Name}: a silo runs only the graders that its operator registered. "
                    + $"Start it with --grader {grader.Name}=…, and give only the name here"
                    + (added is null ? "" : ". If its file was edited, 'resume RUN --cluster local' adds the new version"));
    }

    private static Candidates Trial(IReadOnlyList<Turn> prompt) => new(prompt, ["yes .", "no ."]);

    private RegisteredGrader Registered(string name) => _graders.FindLast(grader => grader.Name == name) ?? added?.Find(name)
        ?? throw new GraderException($"there is no grader {name} on this silo, which has "
            + $"{(_graders.Count > 1 ? string.Join(", ", _graders.Skip(1).Select(grader => grader.Name)) : "none")}: "
            + $"start it with --grader {name}=…");

    private sealed class Summing(GraderSum sum, GraderKind graders) : PointwiseJudge
    {
        public override async Task<IReadOnlyList<Grade>> Grade(Candidates candidates, Cohort? cohort, CancellationToken cancellation) =>
            await (await sum.Score(graders.Find, candidates, cancellation)).Grade(candidates, cohort, cancellation);
    }

    private sealed class OracleGrader : IGrader
    {
        public Task<IReadOnlyList<double?>> Score(Candidates candidates, CancellationToken cancellation) =>
            WorldGateway.ScorerOf(candidates.Prompt[^1].Content) is { } score
                ? Task.FromResult<IReadOnlyList<double?>>([.. candidates.Texts.Select(text => (double?)score(text))])
                : throw new GraderException("knows only the prompts of the built-in world");
    }
}
