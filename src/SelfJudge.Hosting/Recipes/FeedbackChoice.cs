using SelfJudge.Answering;
using SelfJudge.Answering.Graders;
using SelfJudge.Hosting.Sessions;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Recipes;

namespace SelfJudge.Hosting.Recipes;

/// <summary>A run's graders, teacher and distance. They stand for settings of its recipe.</summary>
internal sealed record FeedbackChoice(IReadOnlyList<string> Graders, IReadOnlyList<string> Teachers, int? Labels,
    double? Kl)
{
    public bool HasGraders => Graders.Count > 0;

    public bool HasTeacher => Teachers.Count > 0;

    /// <param name="own">The user's other settings, which are applied after these.</param>
    /// <param name="read">Reads the recipe with some settings.</param>
    /// <exception cref="UserError">A grader is wrong, or the recipe has no stage for it.</exception>
    public List<string> Settings(ClusterAddress? cluster, IEnumerable<string> own, Func<string[], Recipe> read)
    {
        if (HasTeacher == Labels is null)
            throw new UserError("--teacher and --labels go together: name who labels, and how many prompts");
        if (!HasGraders && !HasTeacher && Kl is null)
            return [];
        var graders = ClusterGraders.Resolve(Graders, "--grader", cluster);
        var word = Teachers is [(TeacherRecipe.Person or JudgeRef.Oracle.Word) and var named] ? named : null;
        var teachers = word is null ? ClusterGraders.Resolve(Teachers, "--teacher", cluster) : [];
        List<GraderRecipe> all = [.. graders, .. teachers.Where(teacher => !graders.Exists(teacher.IsSameAs))];
        if (all.CountBy(grader => grader.Name).FirstOrDefault(name => name.Value > 1).Key is { } twice)
            throw new UserError($"--grader and --teacher are both called {twice}: write NAME= before one of them");
        List<string> settings = all.Count > 0 ? [GraderSpec.Setting(all)] : [];
        // Settings of the teacher make sense only once it is there.
        var others = new RecipeOverrides(own).Given.Where(setting => !setting.IsWithin("stages.*.teacher.*"));
        var recipe = read([.. settings, .. others.Select(setting => setting.Setting)]);
        if (Kl is { } kl)
            settings.AddRange(Bounded(recipe, kl));
        if (!HasGraders && !HasTeacher)
            return settings;
        settings.AddRange(HasTeacher ? Taught(recipe, word ?? NameOf(teachers), Labels!.Value) : Graded(recipe));
        if (graders.Count > 0 && recipe is { Evaluation.Judge: null, Data.WorldPairs: 0 })
            settings.Add($"evaluation.judge={NameOf(graders)}");
        // The model that the run starts from has not learned to judge.
        else if (recipe is { Evaluation.Judge: null, Data.WorldPairs: 0, ProbeReader: null }
            && recipe.EvaluationJudge() is JudgeRef.Start)
            settings.Add($"evaluation.judge='{recipe.Stages[^1].Name}'");
        return settings;

        string NameOf(List<GraderRecipe> some) =>
            some.SequenceEqual(all) ? GraderRecipe.All : $"'{GraderSum.Of(some).Judge.Name}'";
    }

    // A distance takes the place of the recipe's own loss and labels.
    private static List<string> Bounded(Recipe recipe, double kl) =>
        recipe.Stages.Index().Where(stage => stage.Item.Spec.Keys.Contains("kl"))
            .Select(stage => $"stages.{stage.Index}")
            .SelectMany(stage => new[] { $"{stage}.loss={{}}", $"{stage}.labels={{}}", $"{stage}.kl={kl}" })
            .ToList() is [_, ..] settings
            ? settings : throw new UserError($"--kl: the recipe {recipe.Name} has no self-judge stage; take one that "
            + "has, such as graded");

    private static List<string> Graded(Recipe recipe)
    {
        var settings = new List<string>();
        foreach (var (i, stage) in recipe.Stages.Index().Where(stage => stage.Item.Spec.IsRollout))
        {
            settings.Add($"stages.{i}.{(stage.Spec.IsRewarded ? "reward" : "judge")}={GraderRecipe.All}");
            // A margin is meant for a model's log-odds, and would drop pairs that a grader tells apart.
            if (stage.Labels.AreUsed)
                settings.Add($"stages.{i}.labels={{}}");
        }
        return settings.Count > 0 ? settings
            : throw new UserError($"--grader: the recipe {recipe.Name} has no stage that samples; take one that has, "
            + "such as graded");
    }

    private static string[] Taught(Recipe recipe, string teacher, int labels) =>
        recipe.Stages.Index()
            .LastOrDefault(stage => stage.Item.Spec.Keys.Contains("teacher")) is { Item: not null, Index: var last }
            ? [$"judge.form={(recipe.ProbeReader is null ? "pointwise" : "probe")}",
                $"stages.{last}.teacher={{grader: {teacher}, labels: {labels}}}"]
            : throw new UserError($"--teacher: the recipe {recipe.Name} has no self-judge stage; take one that has, "
            + "such as graded");
}
