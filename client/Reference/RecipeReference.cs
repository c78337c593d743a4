using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Recipes;

namespace SelfJudge.Client.Reference;

/// <summary>The reference page of a recipe's keys, generated from the settings that also check them.</summary>
internal static partial class RecipeReference
{
    private const string MethodKey = "stages[].method";

    private static readonly ILookup<string, RecipeHelp> Groups = RecipeHelp.All.ToLookup(h => GroupOf(h.Key));

    public static string Render()
    {
        var schema = JsonNode.Parse(RecipeSchema.Render())!;
        var page = new StringBuilder();
        page.Append("# Recipe keys\n\n").Append(Markdown.Generated).Append("""
            A recipe is a YAML file. A key that the stage's method does not use gets a warning. An unknown key or a value out of range
            is refused with its line number before anything runs. `selfjudge recipes explain KEY` describes a key, and
            `selfjudge recipes schema` prints a JSON schema for editors. `--set stages.NAME.learning_rate=1e-4` overrides a key.
            Table and section numbers refer to the Self-Judge paper.

            ## Methods


            """);
        foreach (var method in StageMethods.All)
            page.Append(CultureInfo.InvariantCulture, $"- `{method.Name}` is {Markdown.Text(method.Description)}.\n");
        var shown = new Dictionary<string, string>(); // the group that first had each table
        foreach (var group in Groups)
        {
            var about = RecipeHelp.All.FirstOrDefault(h => h.Key == group.Key || $"{h.Key}[]" == group.Key);
            page.Append(CultureInfo.InvariantCulture, $"\n## {(about is null ? "Top level" : $"`{group.Key}`")}\n\n");
            if (about is not null)
                page.Append(Markdown.Text(about.Meaning)).Append(OnlyFor(about, null)).Append("\n\n");
            // A key that holds a group has a section of its own.
            var table = string.Concat(group.Where(h => !Groups.Contains(h.Key) && !Groups.Contains($"{h.Key}[]")).Select(h =>
                $"| `{h.Key[(h.Key.LastIndexOf('.') + 1)..]}` | {MeaningOf(h)}{OnlyFor(h, about)} | {Values(h)} | "
                + $"{Default(schema, h.Key)} |\n"));
            page.Append(shown.TryAdd(table, group.Key) ? $"| key | meaning | values | default |\n|---|---|---|---|\n{table}"
                : $"It has the same keys as `{shown[table]}`.\n");
        }
        return page.ToString();
    }

    private static string MeaningOf(RecipeHelp key) =>
        key.Key == MethodKey ? "One of the [methods](#methods)." : Markdown.Cell(key.Meaning);

    // The methods that have a key, unless its group has named the same ones.
    private static string OnlyFor(RecipeHelp key, RecipeHelp? group) =>
        key.Methods.Count == 0 || key.Methods.SequenceEqual(group?.Methods ?? []) ? "" : $" Only for {string.Join(", ", key.Methods)}.";

    // Shortened for a narrow column: "a whole number from 1 to 8" becomes "integer 1–8".
    private static string Values(RecipeHelp key) => key.Key == MethodKey ? ""
        : Range().Replace(key.Allowed, "$1–$2").Replace("a whole number", "integer").Replace("a number, ", "").Replace("a number ", "")
            .Replace("one of ", "").Replace("true or false", "boolean");

    [GeneratedRegex(@"from ([\d.]+) to ([\d.]+)")]
    private static partial Regex Range();

    private static string GroupOf(string key) => key.LastIndexOf('.') is >= 0 and var dot ? key[..dot] : "";

    private static string Default(JsonNode schema, string key)
    {
        var (node, isRequired) = (schema, false);
        foreach (var part in key.Split('.'))
        {
            var isList = part.EndsWith("[]", StringComparison.Ordinal);
            isRequired = node["required"] is JsonArray required && required.Any(name => name!.GetValue<string>() == part);
            node = node["properties"]![isList ? part[..^2] : part]!;
            node = isList ? node["items"]! : node;
        }
        return isRequired ? "required" : node["default"] is { } value ? $"`{value.ToJsonString()}`" : "";
    }
}
