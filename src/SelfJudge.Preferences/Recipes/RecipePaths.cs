using SelfJudge.Preferences.Templates;

namespace SelfJudge.Preferences.Recipes;

/// <summary>The files and folders that a recipe names.</summary>
public static class RecipePaths
{
    /// <summary>Every path as written, with its key.</summary>
    public static IEnumerable<(string Key, string Path)> Of(Recipe recipe)
    {
        var data = recipe.Data;
        (string Key, string? Path)[] named =
        [
            ("model.path", recipe.Model.Path),
            ("continues.run", recipe.Continues?.Run),
            .. (recipe.Continues?.Stages ?? []).SelectMany((s, i) =>
                FilesAmong($"continues.stages[{i}].judge_templates", s.JudgeTemplates ?? [])),
            ("judge.probe.from", recipe.Judge.Probe.From),
            ("judge.probe.reader", recipe.Judge.Probe.Reader),
            ("model.dialogue_template", DialogueTemplate.IsFile(recipe.Model.DialogueTemplate) ? recipe.Model.DialogueTemplate : null),
            ("data.pairs", data.Pairs), ("data.prompts", data.Prompts), ("data.extra_answers", data.ExtraAnswers),
            .. data.Sources.Select((s, i) => ($"data.sources[{i}].path", (string?)s.Path)),
            .. FilesAmong("judge.templates", recipe.Judge.Templates),
            .. recipe.Judge.Endpoints.SelectMany((e, i) => FilesAmong($"judge.endpoints[{i}].templates", e.Templates)),
            .. recipe.Stages.SelectMany((s, i) => FilesAmong($"stages[{i}].judge_templates", s.JudgeTemplates ?? [])),
            .. recipe.Stages.SelectMany((s, i) => new[] { Judge($"stages[{i}].judge", s.Judge), Judge($"stages[{i}].reward", s.Reward) }),
            Judge("evaluation.judge", recipe.Evaluation?.Judge),
        ];
        return named.Where(n => n.Path is not null).Select(n => (n.Key, n.Path!));

        (string, string?) Judge(string key, string? judge) =>
            (key, judge is not null && JudgeRef.Parse(judge, recipe) is JudgeRef.Folder folder ? folder.Path : null);
    }

    /// <summary>The paths of template files.</summary>
    public static IEnumerable<(string Key, string Path)> Templates(Recipe recipe) =>
        Of(recipe).Where(p => p.Key.Contains("template", StringComparison.Ordinal));

    /// <summary>The first relative path, whose meaning depends on the process's current directory; null if all are absolute.</summary>
    public static (string Key, string Path)? FindRelative(Recipe recipe) =>
        Of(recipe).Where(p => !Path.IsPathFullyQualified(p.Path)).Select(p => ((string, string)?)p).FirstOrDefault();

    /// <summary>The canonical form of a path: absolute, and without a trailing separator.</summary>
    public static string Absolute(string path) => Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));

    /// <summary>Takes a judge's name that means nothing else for the folder of that name, where there is one.</summary>
    internal static Recipe WithJudgeFolders(Recipe recipe)
    {
        string? Found(string? named) =>
            named is not null && JudgeRef.Parse(named, recipe) is null or JudgeRef.Registered && Directory.Exists(named)
                ? $"./{named}" : named;
        return recipe with
        {
            Stages = [.. recipe.Stages.Select(s => s with { Judge = Found(s.Judge), Reward = Found(s.Reward) })],
            Evaluation = recipe.Evaluation is { } evaluation ? evaluation with { Judge = Found(evaluation.Judge) } : null,
        };
    }

    private static IEnumerable<(string, string?)> FilesAmong(string key, IReadOnlyList<string> templates) =>
        templates.Where(JudgeTemplate.IsFile).Select(t => (key, (string?)t));
}
