using SelfJudge.Abstractions;
using SelfJudge.Preferences.Recipes;

namespace SelfJudge.Runs.Folders;

/// <summary>Caches the recipes of this process's most recent runs, so that each is parsed once.</summary>
internal static class RequestedRecipes
{
    private const int Kept = 16;

    private static readonly Lock Lock = new();
    private static readonly List<(string Text, Recipe Recipe)> Parsed = [];

    /// <summary>The recipe of a run that is being executed. It is parsed if it is not in the cache.</summary>
    /// <exception cref="RecipeException">The recipe is wrong.</exception>
    public static Recipe Of(RunRequest request)
    {
        lock (Lock)
            if (Parsed.Find(p => p.Text == request.Recipe).Recipe is { } known)
                return known;
        return Check(request);
    }

    /// <summary>Lowers the request's revision to that of the run already in its folder, if that one is earlier.</summary>
    /// <exception cref="RecipeException">The request's recipe or the folder's is wrong.</exception>
    public static RunRequest AsBegun(RunRequest request)
    {
        var folder = new RunFolder(request.Folder);
        if (!RunMarker.IsRun(folder) || !File.Exists(folder.Recipe))
            return request;
        var asked = Of(request);
        var begun = folder.LoadRecipe();
        return begun.Rules.IsEarlierThan(asked.Rules)
            ? request with { Recipe = RecipeFile.Render(asked with { Revision = begun.Revision }) } : request;
    }

    /// <summary>Parses and checks the recipe of a starting run again, because the files that it names may have changed.</summary>
    /// <exception cref="RecipeException">The recipe is wrong, or has a relative path, which means something else in every
    /// process.</exception>
    public static Recipe Check(RunRequest request)
    {
        var recipe = RecipeFile.Parse(request.Recipe, "recipe");
        if (RecipePaths.FindRelative(recipe) is var (key, path))
            throw new RecipeException(
                $"recipe: {key}: '{path}' depends on the current directory, which a silo has of its own: write an absolute path");
        lock (Lock)
        {
            Parsed.RemoveAll(p => p.Text == request.Recipe);
            Parsed.Insert(0, (request.Recipe, recipe));
            if (Parsed.Count > Kept)
                Parsed.RemoveAt(Kept);
        }
        return recipe;
    }
}
