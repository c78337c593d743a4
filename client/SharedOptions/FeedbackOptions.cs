using System.CommandLine;
using SelfJudge.Answering;
using SelfJudge.Answering.Graders;
using SelfJudge.Client.Sessions;
using SelfJudge.CommandLine;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Settings;

namespace SelfJudge.Client.SharedOptions;

/// <summary>The options that give a run graders, a teacher or a distance. They stand for settings of its recipe.</summary>
internal sealed class FeedbackOptions
{
    private readonly GraderOption _graders = new("A reward function that judges the samples and measures the result. Beside --teacher it "
        + "only measures.");
    private readonly GraderOption _teacher = new("A grader whose verdicts are scarce, or 'me' to label in the browser. Its labels teach "
        + "the model to answer and to judge, and the model judges the other prompts.", "--teacher");
    private readonly Option<int?> _labels = Options.OptionalNumber<int>("--labels",
        new SettingAttribute("The most prompts that --teacher is asked about.") { AtLeast = 1 });
    private readonly Option<double?> _kl = Options.OptionalNumber<double>("--kl", Options.SettingOf<StageRecipe>(nameof(StageRecipe.Kl)),
        "How far Self-Judge may move the model, in nats per answer. The default is 5 with a probe. With 0 only the judge is made.");

    public void AddTo(Command command) => Array.ForEach<Option>([_graders.Option, _teacher.Option, _labels, _kl], command.Add);

    public double? Kl(ParseResult parse) => parse.GetValue(_kl);

    public bool HasGraders(ParseResult parse) => parse.GetValue(_graders.Option) is [_, ..];

    public bool HasTeacher(ParseResult parse) => parse.GetValue(_teacher.Option) is [_, ..];

    /// <param name="own">The user's other settings, which are applied after these.</param>
    /// <param name="read">Reads the recipe with some settings.</param>
    /// <exception cref="UserError">A grader is wrong, or the recipe has no stage for it.</exception>
    public List<string> Settings(ParseResult parse, ClusterAddress? cluster, IEnumerable<string> own, Func<string[], Recipe> read)
    {
        if (HasTeacher(parse) == parse.GetValue(_labels) is null)
            throw new UserError("--teacher and --labels go together: name who labels, and how many prompts");
        if (!HasGraders(parse) && !HasTeacher(parse) && Kl(parse) is null)
            return [];
        var graders = _graders.Resolve(parse, cluster);
        var word = parse.GetValue(_teacher.Option) is [(TeacherRecipe.Person or JudgeRef.Oracle.Word) and var named] ? named : null;
        var teachers = word is null ? _teacher.Resolve(parse, cluster) : [];
        List<GraderRecipe> all = [.. graders, .. teachers.Where(teacher => !graders.Exists(teacher.IsSameAs))];
        if (all.CountBy(grader => grader.Name).FirstOrDefault(name => name.Value > 1).Key is { } twice)
            throw new UserError($"--grader and --teacher are both called {twice}: write NAME= before one of them");
        List<string> settings = all.Count > 0 ? [GraderSpec.Setting(all)] : [];
        // Settings of the teacher make sense only once it is there.
        var others = new RecipeOverrides(own).Given.Where(setting => !setting.IsWithin("stages.*.teacher.*"));
        var recipe = read([.. settings, .. others.Select(setting => setting.Setting)]);
        if (Kl(parse) is { } kl)
            settings.AddRange(Bounded(recipe, kl));
        if (!HasGraders(parse) && !HasTeacher(parse))
            return settings;
        settings.AddRange(HasTeacher(parse) ? Taught(recipe, word ?? NameOf(teachers), parse.GetValue(_labels)!.Value) : Graded(recipe));
        if (graders.Count > 0 && recipe is { Evaluation.Judge: null, Data.WorldPairs: 0 })
            settings.Add($"evaluation.judge={NameOf(graders)}");
        // The model that the run starts from has not learned to judge.
        else if (recipe is { Evaluation.Judge: null, Data.WorldPairs: 0, ProbeReader: null } && recipe.EvaluationJudge() is JudgeRef.Start)
            settings.Add($"evaluation.judge='{recipe.Stages[^1].Name}'");
        return settings;

        string NameOf(List<GraderRecipe> some) => some.SequenceEqual(all) ? GraderRecipe.All : $"'{GraderSum.Of(some).Judge.Name}'";
    }

    // A distance takes the place of the recipe's own loss and labels.
    private static List<string> Bounded(Recipe recipe, double kl) =>
        recipe.Stages.Index().Where(stage => stage.Item.Spec.Keys.Contains("kl")).Select(stage => $"stages.{stage.Index}")
            .SelectMany(stage => new[] { $"{stage}.loss={{}}", $"{stage}.labels={{}}", $"{stage}.kl={kl}" }).ToList() is [_, ..] settings
            ? settings : throw new UserError($"--kl: the recipe {recipe.Name} has no self-judge stage; take one that has, such as graded");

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
            : throw new UserError($"--grader: the recipe {recipe.Name} has no stage that samples; take one that has, such as graded");
    }

    private static string[] Taught(Recipe recipe, string teacher, int labels) =>
        recipe.Stages.Index().LastOrDefault(stage => stage.Item.Spec.Keys.Contains("teacher")) is { Item: not null, Index: var last }
            ? [$"judge.form={(recipe.ProbeReader is null ? "pointwise" : "probe")}",
                $"stages.{last}.teacher={{grader: {teacher}, labels: {labels}}}"]
            : throw new UserError($"--teacher: the recipe {recipe.Name} has no self-judge stage; take one that has, such as graded");
}
