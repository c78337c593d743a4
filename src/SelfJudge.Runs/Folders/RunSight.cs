using SelfJudge.Abstractions;
using SelfJudge.Preferences.Recipes;

namespace SelfJudge.Runs.Folders;

/// <summary>How much a process sees of what a run needs.</summary>
internal static class RunSight
{
    /// <summary>The score for seeing the run's folder, which counts more than seeing the files that the recipe names.</summary>
    public const int Folder = 2;

    public const int All = Folder + 1;

    /// <summary>The score is higher the more this process sees.</summary>
    /// <exception cref="RecipeException">The recipe cannot be read.</exception>
    public static int Of(RunRequest run) => (RunMarker.IsRun(new RunFolder(run.Folder)) ? Folder : 0)
        + (RecipePaths.Of(RecipeFile.ParseUnchecked(run.Recipe, "recipe")).All(p => Path.Exists(p.Path)) ? All - Folder : 0);
}
