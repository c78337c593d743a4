using System.Text.RegularExpressions;
using SelfJudge.Preferences.Recipes;

namespace SelfJudge.Runs.Graders;

/// <summary>Finds the code of a grader, so that an edited grader is not taken for the old one.</summary>
internal static partial class GraderSources
{
    private const string Endings = "py|sh|m?js|ts|rb|pl|cs";

    /// <summary>The text of its scripts, of the Python modules beside them that they import, or of its schema.</summary>
    public static string TextOf(GraderRecipe grader)
    {
        IEnumerable<string> named = grader switch
        {
            { Python: { } function } => [function[..function.LastIndexOf(':')]],
            { Program: { } line } => Script().Matches(line).Select(script => script.Groups["file"].Value),
            { Check: GraderCheck.JsonSchema, Against: { } schema } => [schema],
            _ => [],
        };
        var texts = new OrderedDictionary<string, string>();
        var waiting = new Queue<string>(named.Select(file => Path.Combine(grader.Directory ?? ".", file)));
        while (waiting.TryDequeue(out var file))
            if (File.Exists(file) && texts.TryAdd(file = Path.GetFullPath(file), File.ReadAllText(file)))
                foreach (var module in Imports(texts[file], Path.GetDirectoryName(file)!, grader.Directory ?? "."))
                    waiting.Enqueue(module);
        return string.Join('\0', texts.Values);
    }

    // Every file that an import could mean. Most of them do not exist.
    private static IEnumerable<string> Imports(string code, string folder, string start) =>
        from import in Import().Matches(code)
        from name in import.Groups["names"].Value.Split([',', ' ', '(', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries).Append("")
        from root in new[] { folder, Path.Combine(folder, ".."), start }
        let module = Path.Combine([root, .. $"{import.Groups["from"]}.{name}".Split('.')])
        from file in new[] { module + ".py", Path.Combine(module, "__init__.py") }
        select file;

    [GeneratedRegex(@"^[ \t]*(from[ \t]+(?<from>[\w.]+)[ \t]+)?import[ \t]+(?<names>\([\w\s,]*|[\w., ]*)", RegexOptions.Multiline)]
    private static partial Regex Import();

    [GeneratedRegex($"""((?<=["'])(?<file>[^"']+\.({Endings}))["']|(?<file>[^\s"']+\.({Endings}))\b|\A(?<file>\./\S+))""")]
    private static partial Regex Script();
}
