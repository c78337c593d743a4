using System.Text.RegularExpressions;
using SelfJudge.Answering;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Yaml;

namespace SelfJudge.Hosting.Recipes;

/// <summary>The recipes that come with the program. A command that takes a recipe's file takes their names too.</summary>
internal static partial class ShippedRecipes
{
    private const string Extension = ".yaml";
    private const string RecipesFolder = "recipes";
    private const string WorldFolder = "world";

    private static readonly string Folder = Path.Combine(AppContext.BaseDirectory, RecipesFolder);

    // The console also has them as files, for people to read and copy. Other programs have only these.
    private static readonly Dictionary<string, string> Resources = typeof(ShippedRecipes).Assembly
        .GetManifestResourceNames().Where(resource => resource.EndsWith(Extension, StringComparison.Ordinal))
        .ToDictionary(resource => resource[..^Extension.Length].Replace('\\', '/'));

    /// <summary>Their names, such as dpo-lora or paper/hh-jsft. Those for a user's own model, which are in no folder, come first.</summary>
    public static IReadOnlyList<string> Names { get; } =
    [
        .. Resources.Keys
            .OrderBy(name => name.Contains('/', StringComparison.Ordinal)).ThenBy(name => name, StringComparer.Ordinal),
    ];

    /// <summary>The file of a recipe by name.</summary>
    /// <exception cref="UserError">There is none of that name.</exception>
    public static string PathOf(string name) =>
        Find(name) ?? throw new UserError($"there is no recipe '{name}'; the built-in recipes are {string.Join(", ", Names)}");

    /// <summary>Reads a recipe's file, or a built-in one by its name or its <see cref="PathOf"/>.</summary>
    /// <exception cref="RecipeException">The recipe or a setting is wrong.</exception>
    public static Recipe Read(string fileOrName, params RecipeOverrides settings)
    {
        var path = Named(fileOrName);
        if (Names.FirstOrDefault(name => Find(name) == path) is not { } builtIn)
            return RecipeFile.ReadLeniently(() => RecipeFile.TreeOf(path), path, settings, RunRecipe.Warn);
        var resource = typeof(ShippedRecipes).Assembly.GetManifestResourceStream(Resources[builtIn])!;
        using var text = new StreamReader(resource);
        var yaml = text.ReadToEnd();
        return RecipeFile.ReadLeniently(() => YamlReader.Read(yaml, line => $"{path}:{line}"), path, settings,
            RunRecipe.Warn);
    }

    /// <summary>A recipe by name, with settings on top.</summary>
    public static Recipe Load(string name, IReadOnlyList<string> settings) =>
        RunRecipe.Load(PathOf(name), null, [], [], [.. settings]).Recipe;

    /// <summary>The file that a user means by a path or by the name of a built-in recipe. A file goes first. A path that ends in
    /// .yaml is returned even if it is missing, so that the reader reports it.</summary>
    /// <exception cref="UserError">It is neither.</exception>
    public static string Named(string fileOrName)
    {
        if (File.Exists(fileOrName))
            return fileOrName;
        if (fileOrName.EndsWith(Extension, StringComparison.Ordinal))
            return FindMoved(fileOrName) ?? fileOrName;
        return Find(fileOrName)
            ?? throw new UserError($"{fileOrName}: no such recipe file or built-in recipe; 'recipes list' shows the built-in ones");
    }

    /// <summary>Whether a file is in recipes/world, be it the program's or a clone's.</summary>
    public static bool IsOfWorld(string file) => new FileInfo(file).Directory is { Name: WorldFolder, Parent.Name: RecipesFolder };

    /// <summary>What its first comment says of a recipe: the first sentence.</summary>
    public static string AboutOf(string name)
    {
        var comment = string.Join(' ', File.ReadLines(PathOf(name)).TakeWhile(l => l.StartsWith('#')).Select(l => l.TrimStart('#').Trim()));
        return EndOfSentence().Split(comment, 2)[0].TrimEnd('.');
    }

    // "Azar et al. 2023" ends none.
    [GeneratedRegex(@"(?<!\bal)\.\s+(?=\p{Lu})")]
    private static partial Regex EndOfSentence();

    // The world's recipes were released without their folder, so "dpo" means "world/dpo".
    private static string? Find(string name) =>
        new[] { name, $"{WorldFolder}/{name}" }.Where(Names.Contains).Select(found => Path.Combine(Folder, found + Extension))
            .FirstOrDefault();

    // Scripts still name recipes/dpo.yaml in a clone or an unpacked archive.
    private static string? FindMoved(string file)
    {
        if (new FileInfo(file).Directory is not { Name: RecipesFolder } folder)
            return null;
        var moved = Path.Combine(folder.FullName, WorldFolder, Path.GetFileName(file));
        return File.Exists(moved) ? moved : null;
    }
}
