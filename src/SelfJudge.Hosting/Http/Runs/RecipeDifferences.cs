using SelfJudge.Preferences.Recipes;
using YamlDotNet.RepresentationModel;

namespace SelfJudge.Hosting;

/// <summary>Finds the settings in which recipes differ.</summary>
internal static class RecipeDifferences
{
    /// <summary>Each such key as <c>--set</c> writes it, with its value in every recipe; null where one lacks it.</summary>
    public static List<(string Key, string?[] Values)> Of(IReadOnlyList<Recipe?> recipes)
    {
        var settings = recipes.Select(recipe => recipe is null ? [] : Settings(recipe)).ToList();
        return [.. settings.SelectMany(all => all.Keys).Distinct()
            .Select(key => (key, values: settings.Select(all => all.GetValueOrDefault(key)).ToArray()))
            .Where(setting => setting.values.Distinct().Count() > 1)];
    }

    private static Dictionary<string, string> Settings(Recipe recipe)
    {
        var yaml = new YamlStream();
        yaml.Load(new StringReader(RecipeFile.Render(recipe)));
        return Leaves("", yaml.Documents[0].RootNode).ToDictionary(leaf => leaf.Key[1..], leaf => leaf.Value);
    }

    // Stages are known by their names. Any other list is one value.
    private static IEnumerable<(string Key, string Value)> Leaves(string key, YamlNode node) => node switch
    {
        // These only repeat the earlier run's own settings.
        _ when key is ".continues.stages" or ".continues.policy" or ".continues.sampling" => [],
        YamlMappingNode map => map.Children.SelectMany(entry => Leaves($"{key}.{entry.Key}", entry.Value)),
        YamlSequenceNode stages when key == ".stages" => stages.Children.SelectMany(stage => Leaves($"{key}.{stage["name"]}", stage)),
        _ => [(key, TextOf(node))],
    };

    private static string TextOf(YamlNode node) => node switch
    {
        YamlSequenceNode list =>
            string.Join(list.Any(item => item is YamlMappingNode) ? "; " : ", ", list.Select(TextOf)),
        YamlMappingNode map => string.Join(", ", from entry in map.Children
                                                 where TextOf(entry.Value) != ""
                                                 select $"{entry.Key}: {TextOf(entry.Value)}"),
        _ => $"{node}",
    };
}
