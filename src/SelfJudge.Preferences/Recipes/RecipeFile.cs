using System.Collections;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Settings;
using SelfJudge.Preferences.Yaml;
using YamlDotNet.Serialization;

namespace SelfJudge.Preferences.Recipes;

/// <summary>Reads and writes recipes as YAML.</summary>
public static class RecipeFile
{
    private static readonly ISerializer Serializer = new SerializerBuilder().DisableAliases().WithQuotingNecessaryStrings().Build();

    /// <summary>To name the one that brought a problem in, the recipe is bound again without it, and without the one before it, and so
    /// on.</summary>
    private const int MostSettings = 256;

    /// <summary>Reads a recipe from a file, with settings of the form <c>key=value</c> put on top.</summary>
    /// <exception cref="RecipeException">The file or a setting is wrong; the message says where and how.</exception>
    public static Recipe Load(string path, IEnumerable<string>? settings = null) =>
        Read(() => TreeOf(path), path, [.. settings ?? []], ofRun: false);

    /// <summary>Reads a recipe, but ignores keys that a stage's method lacks and reports them to <paramref name="warn"/>.</summary>
    /// <exception cref="RecipeException">The file or a setting is wrong; the message says where and how.</exception>
    public static Recipe Load(string path, IEnumerable<string>? settings, Action<string> warn) =>
        ReadLeniently(() => TreeOf(path), path, [.. settings ?? []], warn);

    /// <summary>The same for any source.</summary>
    internal static Recipe ReadLeniently(Func<YamlValue?> read, string name, RecipeOverrides settings,
        Action<string> warn)
    {
        var unused = new List<(string Place, string Key)>();
        var recipe = Read(read, name, settings, ofRun: false, unused);
        if (unused.Count > 0)
            warn($"{unused[0].Place}: ignored, because the stage's method does not use it: "
                + string.Join(", ", unused.Select(u => u.Key)));
        return recipe;
    }

    /// <summary>Reads a recipe from text.</summary>
    /// <param name="name">The recipe's name in error messages.</param>
    /// <exception cref="RecipeException">The text or a setting is wrong; the message says where and how.</exception>
    public static Recipe Parse(string yaml, string name, IEnumerable<string>? settings = null) =>
        Read(() => YamlReader.Read(yaml, line => $"{name}:{line}"), name, [.. settings ?? []], ofRun: false);

    /// <summary>Puts settings on top of a recipe, and checks the result.</summary>
    /// <exception cref="RecipeException">The result or a setting is wrong.</exception>
    internal static Recipe With(Recipe recipe, string name, RecipeOverrides settings) =>
        Read(() => YamlReader.Read(Render(recipe), _ => name), name, settings, ofRun: false);

    /// <summary>Parses a recipe from text without validating it or opening the files that it names.</summary>
    /// <exception cref="RecipeException">The text is not a recipe.</exception>
    public static Recipe ParseUnchecked(string yaml, string name) =>
        Bind(() => YamlReader.Read(yaml, line => $"{name}:{line}"), name, [], ofRun: false).Recipe;

    /// <summary>Reads the recipe stored in a run's folder. Earlier versions wrote every key, including those that a stage's method does not
    /// have; such keys are ignored.</summary>
    /// <exception cref="RecipeException">The file is wrong; the message says where and how.</exception>
    public static Recipe LoadOfRun(string path) => Read(() => TreeOf(path), path, [], ofRun: true);

    /// <param name="locate">Gives the present place of an absolute path in the recipe.</param>
    internal static Recipe LoadOfRun(string path, Func<string, string> locate) =>
        Read(() => TreeOf(path)?.Select(text => Path.IsPathFullyQualified(text) ? locate(text) : text), path, [],
            ofRun: true);

    /// <summary>Reads the recipe stored in a run's result, as <see cref="LoadOfRun(string)"/> does.</summary>
    /// <exception cref="RecipeException">The text is wrong; the message says where and how.</exception>
    public static Recipe ParseOfRun(string yaml, string name) =>
        Read(() => YamlReader.Read(yaml, line => $"{name}:{line}"), name, [], ofRun: true);

    /// <summary>Writes the recipe with every key that applies to its stages' methods.</summary>
    public static string Render(Recipe recipe) =>
        Serializer.Serialize(Plain(recipe, null)!).Replace(Environment.NewLine, "\n", StringComparison.Ordinal);

    /// <summary>Writes only the required keys and those that differ from their defaults. Keys added by a later version do not change the
    /// output unless they are used.</summary>
    public static string RenderChosen(Recipe recipe)
    {
        var chosen = Group(recipe, null, onlyChosen: true);
        // This default depends on the revision.
        if (recipe.Rules.UsesAllHosts)
            chosen["rollout"] = Plain(recipe.Rollout, null);
        return Serializer.Serialize(chosen);
    }

    /// <summary>A group of keys or a list of groups as the value of a setting, without what has its default.</summary>
    internal static string RenderValue(object value) => Serializer.Serialize(Plain(value, null, onlyChosen: true)!);

    internal static YamlValue? TreeOf(string path) =>
        File.Exists(path) ? YamlReader.ReadFile(path) : throw new RecipeException($"{path}: no such recipe file");

    private static Recipe Read(Func<YamlValue?> read, string name, RecipeOverrides settings, bool ofRun,
        List<(string Place, string Key)>? unused = null)
    {
        if (settings.Count > MostSettings)
            throw new RecipeException($"--set: {settings.Count} settings, and at most {MostSettings} are taken: write them into {name}");
        var (recipe, root) = Bound(settings.Count);
        if (RecipeChecks.FindProblem(recipe, isNew: !ofRun) is not { } problem)
            return recipe;
        // A setting may supply what the file leaves open, and settings may need one another: only what all come to is
        // checked, and whoever brought a problem in is named.
        for (var i = settings.Count; i > 0; i--)
            if (KeyOfProblem(i - 1) != problem.Key)
                throw new RecipeException($"{settings[i - 1].Value.Place}: {problem.Key}: {problem.What}");
        throw new RecipeException($"{PlaceOf(root, problem.Key)}: {problem.Key}: {problem.What}");

        (Recipe Recipe, YamlMap Root) Bound(int count) => Bind(read, name, settings.Take(count), ofRun, unused);

        // Of the first settings alone; null where they come to no recipe at all.
        string? KeyOfProblem(int count)
        {
            try
            {
                return RecipeChecks.FindProblem(Bound(count).Recipe)?.Key;
            }
            catch (RecipeException)
            {
                return null;
            }
        }
    }

    private static (Recipe Recipe, YamlMap Root) Bind(Func<YamlValue?> read, string name,
        IEnumerable<RecipeOverride> settings, bool ofRun, List<(string Place, string Key)>? unused = null)
    {
        try
        {
            var root = read() as YamlMap ?? throw new RecipeException($"{name}: a recipe is a mapping of keys to values");
            foreach (var setting in settings)
                RecipeSettings.Apply(root, setting);
            var recipe = new RecipeBinder(ofRun, unused).Bind(root).Completed();
            // Only a console reads leniently: a silo's current directory is not its user's.
            return (unused is null ? recipe : RecipePaths.WithJudgeFolders(recipe), root);
        }
        catch (InvalidDataException e)
        {
            throw new RecipeException(e.Message);
        }
    }

    /// <summary>The place of a key such as stages[1].steps, or of the nearest key above it that the text has.</summary>
    private static string PlaceOf(YamlMap root, string key)
    {
        var (place, value) = (root.Place, (YamlValue)root);
        foreach (var part in key.Replace("[", ".[", StringComparison.Ordinal).Split('.'))
        {
            if (part.StartsWith('[') && value is YamlList { Items: var items }
                && items.ElementAtOrDefault(int.Parse(part[1..^1])) is { } item)
                (place, value) = (item.Place, item);
            else if (value is YamlMap { Entries: var entries } && entries.TryGetValue(part, out var entry))
                (place, value) = (entry.Place, entry.Value);
            else
                break;
        }
        return place;
    }

    // Groups as maps of the keys that they have, for the serializer.
    internal static object? Plain(object? value, MethodSpec? method, bool onlyChosen = false)
    {
        if (value is StageRecipe stage)
            method = stage.Spec;
        return value switch
        {
            null or string => value,
            Enum named => SettingNames.AllOf(value.GetType())[Array.IndexOf(Enum.GetValues(value.GetType()), named)],
            IEnumerable list => list.Cast<object>().Select(item => Plain(item, method, onlyChosen)).ToList(),
            _ when SettingKeys.IsGroup(value.GetType()) => Group(value, method, onlyChosen),
            _ => value,
        };
    }

    private static OrderedDictionary<string, object?> Group(object settings, MethodSpec? method, bool onlyChosen)
    {
        var defaults = onlyChosen ? Activator.CreateInstance(settings.GetType()) : null;
        return new(from key in SettingKeys.Of(settings.GetType()).Values
                   where RecipeKeys.AppliesTo(key, method)
                   let value = key.Property.GetValue(settings)
                   where value is not "" || key.Setting.IsRequired // an optional text that was left out
                   where defaults is null || key.Setting.IsRequired || Text(value) != Text(key.Property.GetValue(defaults))
                   select KeyValuePair.Create(key.Name, Plain(value, method, onlyChosen)));

        string Text(object? value) => Serializer.Serialize(Plain(value, method) ?? "");
    }
}
