using SelfJudge.Preferences.Settings;
using SelfJudge.Preferences.Yaml;

namespace SelfJudge.Preferences.Recipes;

/// <summary>One setting of the form <c>key=value</c>, parsed.</summary>
internal sealed record RecipeOverride(string Setting, string[] Keys, YamlValue Value)
{
    public string Path => string.Join('.', Keys);

    /// <summary>Null if the value is a list or a group.</summary>
    public string? Text => (Value as YamlScalar)?.Text;

    /// <summary>The name or number of the stage that it is for; null if it is for no single stage.</summary>
    public string? Stage => Keys is ["stages", var stage, ..] ? stage : null;

    /// <exception cref="RecipeException">It has no key, or its value is not YAML.</exception>
    public static RecipeOverride Parse(string setting)
    {
        var place = RecipeSettings.Place(setting);
        if (setting.Split('=', 2) is not [[_, ..] path, var text])
            throw new RecipeException($"{place}: write it as key=value");
        try
        {
            var value = YamlReader.Read(text, _ => place) ?? new YamlScalar(place, "", IsPlain: true);
            return new RecipeOverride(setting, path.Split('.'), value);
        }
        catch (InvalidDataException e)
        {
            throw new RecipeException(e.Message);
        }
    }

    /// <param name="pattern">A path in which * stands for any one key.</param>
    public bool Is(string pattern) => pattern.Split('.').Length == Keys.Length && IsWithin(pattern);

    /// <summary>Whether it sets that key or one below it.</summary>
    public bool IsWithin(string pattern) => pattern.Split('.') is var keys && keys.Length <= Keys.Length
        && keys.Zip(Keys).All(both => both.First == "*" || both.First == both.Second);

    /// <summary>The setting, followed by one for each key and element inside its value.</summary>
    public IEnumerable<RecipeOverride> Flattened() => (Value switch
    {
        YamlMap map => map.Entries.SelectMany(entry => Below(entry.Key, entry.Value.Value)),
        YamlList list => list.Items.SelectMany((item, place) => Below($"{place}", item)),
        _ => [],
    }).Prepend(this);

    private IEnumerable<RecipeOverride> Below(string key, YamlValue value) =>
        new RecipeOverride(Setting, [.. Keys, key], value).Flattened();
}

/// <summary>Says which keys of a recipe the user has set, however they were written.</summary>
internal sealed class RecipeOverrides(IEnumerable<string> settings)
{
    public IReadOnlyList<RecipeOverride> Given { get; } = [.. settings.Select(RecipeOverride.Parse)];

    /// <summary>Null if no revision is set.</summary>
    public RevisionRules? Rules => int.TryParse(Value("revision"), out var number) ? new(number) : null;

    private List<RecipeOverride> Flat => field ??= [.. Given.SelectMany(setting => setting.Flattened())];

    /// <summary>Whether that key, or one below it, is set.</summary>
    public bool Has(string pattern) => Flat.Exists(setting => setting.IsWithin(pattern));

    /// <summary>The last text that a key was given; null if there is none.</summary>
    public string? Value(string path) => Flat.FindLast(setting => setting.Is(path))?.Text;

    /// <summary>Whether a stage's key is set, under the stage's name or its number.</summary>
    public bool Touches(Recipe recipe, string stage, string key = "*") => Has($"stages.{stage}.{key}")
        || Has($"stages.{recipe.Stages.TakeWhile(other => other.Name != stage).Count()}.{key}");

    /// <summary>Whether a key that takes a stage's name is given this one.</summary>
    public bool RefersTo(string stage) => Flat.Exists(setting => setting.Text == stage
        && setting.Keys is ["control"] or ["evaluation", ..] or ["stages", _, "from" or "judge" or "reward"]);
}
