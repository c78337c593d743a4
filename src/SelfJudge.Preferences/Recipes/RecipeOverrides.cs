using System.Globalization;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Settings;
using SelfJudge.Preferences.Yaml;

namespace SelfJudge.Preferences.Recipes;

/// <summary>A key of a recipe with a new value, from <c>--set</c> or from another option.</summary>
internal sealed record RecipeOverride(string[] Keys, YamlValue Value)
{
    /// <param name="value">Of the key's own type. Null gives the key its default.</param>
    public RecipeOverride(string path, object? value)
        : this(path.Split('.'), TreeOf(RecipeFile.Plain(value, null, onlyChosen: true), $"the option for {path}"))
    {
    }

    public string Path => string.Join('.', Keys);

    /// <summary>Null if the value is a list or a group.</summary>
    public string? Text => (Value as YamlScalar)?.Text;

    /// <summary>The name or number of the stage that it is for; null if it is for no single stage.</summary>
    public string? Stage => Keys is ["stages", var stage, ..] ? stage : null;

    /// <summary>Lets a user's settings stand in one list with typed values.</summary>
    public static implicit operator RecipeOverride(string setting) => Parse(setting);

    /// <exception cref="RecipeException">It has no key, or its value is not YAML.</exception>
    public static RecipeOverride Parse(string setting)
    {
        // An address is not repeated: it may hold a secret.
        var isAddress = setting.Contains("://", StringComparison.Ordinal);
        var place = isAddress ? $"--set {setting.Split('=')[0]}=…" : $"--set {setting}";
        if (setting.Split('=', 2) is not [[_, ..] path, var text])
            throw new RecipeException($"{place}: write it as key=value");
        try
        {
            var value = YamlReader.Read(text, _ => place) ?? new YamlScalar(place, "", IsPlain: true);
            return new RecipeOverride(path.Split('.'), value);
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
        new RecipeOverride([.. Keys, key], value).Flattened();

    private static YamlValue TreeOf(object? plain, string place) => plain switch
    {
        List<object?> list => new YamlList(place, list.ConvertAll(item => TreeOf(item, place))),
        OrderedDictionary<string, object?> group => new YamlMap(place,
            new(group.Select(key => KeyValuePair.Create(key.Key, new YamlEntry(place, TreeOf(key.Value, place)))))),
        _ => new YamlScalar(place, Convert.ToString(plain, CultureInfo.InvariantCulture)!, IsPlain: plain is null),
    };
}

/// <summary>Says which keys of a recipe the user has set, however they were written.</summary>
internal sealed class RecipeOverrides : List<RecipeOverride>
{
    /// <summary>Null if no revision is set.</summary>
    public RevisionRules? Rules => int.TryParse(Value("revision"), out var number) ? new(number) : null;

    private List<RecipeOverride> Flat => [.. this.SelectMany(setting => setting.Flattened())];

    /// <summary>The setting of an option; none if the option was left out.</summary>
    public static RecipeOverrides IfGiven(string path, object? value) => value is null ? [] : [new(path, value)];

    /// <summary>Whether that key, or one below it, is set.</summary>
    public bool Has(string pattern) => Flat.Exists(setting => setting.IsWithin(pattern));

    /// <summary>The last text that a key was given; null if there is none.</summary>
    public string? Value(string path) => Flat.FindLast(setting => setting.Is(path))?.Text;

    /// <summary>Whether a stage's key is set, under the stage's name or its number.</summary>
    public bool Touches(Recipe recipe, string stage, string key = "*") => Has($"stages.{stage}.{key}")
        || Has($"stages.{recipe.Stages.TakeWhile(other => other.Name != stage).Count()}.{key}");

    public bool SetsLength(Recipe recipe, StageRecipe stage) =>
        Touches(recipe, stage.Name, "steps") || Touches(recipe, stage.Name, "epochs");

    /// <summary>Whether a key that takes a stage's name is given this one.</summary>
    public bool RefersTo(string stage) => Flat.Exists(setting => setting.Text == stage
        && setting.Keys is ["control"] or ["evaluation", ..] or ["stages", _, "from" or "judge" or "reward"]);
}
