using SelfJudge.Answering;
using SelfJudge.Hosting.Sessions;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Hosting.Recipes;

/// <summary>A run's graders, teacher and distance. They stand for settings of its recipe.</summary>
internal sealed record FeedbackChoice(IReadOnlyList<string> Graders, IReadOnlyList<string> Teachers, int? Labels,
    double? Kl)
{
    public bool HasGraders => Graders.Count > 0;

    public bool HasTeacher => Teachers.Count > 0;

    /// <summary>Their settings, followed by the user's own.</summary>
    /// <param name="read">Reads the recipe with some settings.</param>
    /// <exception cref="UserError">A grader is wrong, or the recipe has no stage for it.</exception>
    public RecipeOverrides Before(RecipeOverrides own, ClusterAddress? cluster, Func<RecipeOverrides, Recipe> read)
    {
        if (HasTeacher == Labels is null)
            throw new UserError("--teacher and --labels go together: name who labels, and how many prompts");
        if (!HasGraders && !HasTeacher && Kl is null)
            return own;
        var graders = ClusterGraders.Resolve(Graders, "--grader", cluster);
        var word = Teachers is [(TeacherRecipe.Person or JudgeRef.Oracle.Word) and var named] ? named : null;
        var teachers = word is null ? ClusterGraders.Resolve(Teachers, "--teacher", cluster) : [];
        List<GraderRecipe> all = [.. graders, .. teachers.Where(teacher => !graders.Exists(teacher.IsSameAs))];
        if (all.CountBy(grader => grader.Name).FirstOrDefault(name => name.Value > 1).Key is { } twice)
            throw new UserError($"--grader and --teacher are both called {twice}: write NAME= before one of them");
        RecipeOverrides settings = all.Count > 0 ? [new("judge.graders", all)] : [];
        // Settings of the teacher make sense only once it is there.
        var recipe = read([.. settings, .. own.Where(setting => !setting.IsWithin("stages.*.teacher.*"))]);
        if (Kl is not null)
            settings.AddRange(StagesFor("--kl", recipe, spec => spec.Keys.Contains("kl")).SelectMany(Bounded));
        if (HasTeacher)
            settings.AddRange(Taught(recipe, new() { Grader = word ?? NameOf(teachers), Labels = Labels!.Value }));
        else if (HasGraders)
            settings.AddRange(Graded(recipe));
        var needsJudge = recipe is { Evaluation.Judge: null, Data.WorldPairs: 0 };
        if (needsJudge && HasGraders)
            settings.Add(new("evaluation.judge", NameOf(graders)));
        // The model that the run starts from has not learned to judge.
        else if (needsJudge && HasTeacher && recipe.ProbeReader is null && recipe.EvaluationJudge() is JudgeRef.Start)
            settings.Add(new("evaluation.judge", recipe.Stages[^1].Name));
        return [.. settings, .. own];

        string NameOf(List<GraderRecipe> some) =>
            some.SequenceEqual(all) ? GraderRecipe.All : GraderSum.Of(some).Judge.Name;
    }

    // A distance takes the place of the recipe's own loss and labels.
    private RecipeOverrides Bounded(int stage) =>
        [new($"stages.{stage}.loss", null), new($"stages.{stage}.labels", null), new($"stages.{stage}.kl", Kl)];

    private static IEnumerable<RecipeOverride> Graded(Recipe recipe)
    {
        foreach (var i in StagesFor("--grader", recipe, spec => spec.IsRollout, "stage that samples"))
        {
            yield return new($"stages.{i}.{(recipe.Stages[i].Spec.IsRewarded ? "reward" : "judge")}", GraderRecipe.All);
            // A margin is meant for a model's log-odds, and would drop pairs that a grader tells apart.
            if (recipe.Stages[i].Labels.AreUsed)
                yield return new($"stages.{i}.labels", null);
        }
    }

    private static RecipeOverrides Taught(Recipe recipe, TeacherRecipe teacher) =>
    [
        new("judge.form", recipe.ProbeReader is null ? JudgeForm.Pointwise : JudgeForm.Probe),
        new($"stages.{StagesFor("--teacher", recipe, spec => spec.Keys.Contains("teacher"))[^1]}.teacher", teacher),
    ];

    private static List<int> StagesFor(string option, Recipe recipe, Func<MethodSpec, bool> suits,
        string kind = "self-judge stage") =>
        recipe.Stages.Index().Where(s => suits(s.Item.Spec)).Select(s => s.Index).ToList() is [_, ..] found ? found
            : throw new UserError($"{option}: the recipe {recipe.Name} has no {kind}; take one that has, "
                + "such as graded");
}
