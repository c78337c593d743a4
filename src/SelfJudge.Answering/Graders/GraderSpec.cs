using System.Text.RegularExpressions;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Yaml;

namespace SelfJudge.Answering.Graders;

/// <summary>Graders as an option writes them: <c>[NAME=]WHAT</c>.</summary>
internal static partial class GraderSpec
{
    /// <summary>What the option takes, for its help.</summary>
    public const string Forms = "a command line, FILE.py:FUNCTION, an address, ifeval, exact[:COLUMN], number[:COLUMN], regex:PATTERN, "
        + "json-schema:FILE, or a recipe's keys as {KEY: VALUE, …}";

    /// <summary>The graders of an option's values, each with a name of its own.</summary>
    /// <exception cref="UserError">One is not well formed.</exception>
    /// <exception cref="RecipeException">One has an unknown key.</exception>
    public static List<GraderRecipe> Parse(IEnumerable<string> texts, string option)
    {
        var graders = new List<GraderRecipe>();
        foreach (var text in texts)
        {
            var parts = NameAndRest().Match(text).Groups;
            var grader = Described(parts["rest"].Value.Trim(), option);
            var name = parts["name"].Success ? parts["name"].Value : grader.Name;
            if (name.Length == 0)
                name = Enumerable.Range(1, graders.Count + 1).Select(n => n == 1 ? UsualName(grader) : $"{UsualName(grader)}-{n}")
                    .First(free => !graders.Exists(other => other.Name == free));
            grader = GraderFactory.Rooted(grader with { Name = name });
            if (graders.Exists(other => other.Name == name))
                throw new UserError($"{option}: two graders are called {name}; write NAME= before each");
            graders.Add(grader.FindProblem() is { } problem ? throw new UserError($"{option}: {problem}") : grader);
        }
        return graders;
    }

    private static GraderRecipe Described(string text, string option) => text.Split(':', 2) switch
    {
        [""] => throw new UserError($"{option}: write {Forms}"),
        [['{', ..], ..] => new RecipeBinder(ofRun: false).Bind<GraderRecipe>((YamlMap)YamlReader.Read(text, _ => option)!),
        ["http" or "https", _] => new GraderRecipe { Address = text },
        ["ifeval", .. var rest] => new GraderRecipe { Check = GraderCheck.Ifeval, Against = rest.FirstOrDefault() },
        ["exact", .. var rest] => new GraderRecipe { Check = GraderCheck.Exact, Against = rest.FirstOrDefault() },
        ["number", .. var rest] => new GraderRecipe { Check = GraderCheck.Number, Against = rest.FirstOrDefault() },
        ["regex", .. var rest] => new GraderRecipe { Check = GraderCheck.Regex, Against = rest.FirstOrDefault() },
        ["json-schema", .. var rest] => new GraderRecipe { Check = GraderCheck.JsonSchema, Against = rest.FirstOrDefault() },
        _ when Function().IsMatch(text) => new GraderRecipe { Python = text },
        _ => new GraderRecipe { Program = text },
    };

    private static string UsualName(GraderRecipe grader) => grader switch
    {
        { Python: { } named } => named.Split(':')[^1] is var function && GraderRecipe.IsName(function) ? function : "python",
        { Check: { } check } => check == GraderCheck.JsonSchema ? "json-schema" : $"{check}".ToLowerInvariant(),
        { Address: not null } => "address",
        _ => "program",
    };

    // A name is in lower case, so that VARIABLE=value before a command is none.
    [GeneratedRegex(@"\A(?:(?<name>[a-z][a-z0-9_-]*)=)?(?<rest>.*)\z", RegexOptions.Singleline)]
    private static partial Regex NameAndRest();

    [GeneratedRegex(@"\.py:\w+\z")]
    private static partial Regex Function();
}
