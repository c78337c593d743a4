using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Folders;

namespace SelfJudge.Answering.Answers;

/// <summary>A run that keeps its input in its own folder, from which any process can start or resume it.</summary>
internal static class SubmittedRun
{
    /// <summary>Nothing is left of a run that is refused.</summary>
    public static async Task<T> Start<T>(RunFolder folder, Recipe recipe, Action store, Func<Recipe, Task<T>> begin)
    {
        RunMarker.Claim(folder, RunMarker.Run);
        // Two submissions may have chosen the same name.
        await using (new FileStream(folder.Lock, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None))
        {
            if (File.Exists(folder.Recipe))
                throw new UserError($"{folder.Path} holds a run already: give the new run another name");
            store();
            RunOrigin.Write(folder, recipe);
        }
        try
        {
            return await begin(recipe);
        }
        catch (Exception e) when (e is UnauthorizedAccessException or RecipeException)
        {
            new RunRemoval(folder, keepsResult: false).Remove();
            throw;
        }
    }
}
