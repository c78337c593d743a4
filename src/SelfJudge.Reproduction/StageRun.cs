using System.Security.Cryptography;
using System.Text;
using SelfJudge.Preferences.Recipes;

namespace SelfJudge.Reproduction;

/// <summary>
/// One stage of a recipe as a separate run. Many recipes begin with the same stages, so splitting them lets a shared stage be trained once.
/// The folder's name contains a hash of the settings: the same stage after the same earlier stages has the same folder, and changing any
/// setting gives a different one.
/// </summary>
/// <param name="Stage">The stage by name.</param>
/// <param name="Folder">The run's folder, relative to the folder that holds all runs.</param>
/// <param name="Recipe">The run's recipe, with absolute paths to the models from other runs. It samples nothing after training, and
/// measures no judge during it.</param>
public sealed record StageRun(string Stage, string Folder, Recipe Recipe)
{
    /// <summary>The runs that a stage needs, in dependency order, ending with the stage's own.</summary>
    /// <param name="root">The folder that holds their folders.</param>
    /// <exception cref="RecipeException">A stage cannot stand alone: it leaves an adapter.</exception>
    public static IReadOnlyList<StageRun> Of(Recipe recipe, string stage, string root)
    {
        var runs = new List<StageRun>();
        Add(stage);
        return runs;

        StageRun Add(string name)
        {
            if (runs.Find(r => r.Stage == name) is { } there)
                return there;
            var own = recipe.Stages.Single(s => s.Name == name);
            if (own.Adapter is not null)
                throw new RecipeException($"stage {name} trains an adapter; runs of one stage each start from whole weights");
            string? ModelOf(string? named) => named is not null && recipe.Stages.Any(s => s.Name == named)
                ? Path.Combine(root, Add(named).Folder, "final") : named;
            var alone = own with
            {
                From = null,
                Judge = ModelOf(own.Judge),
                Reward = ModelOf(own.Reward),
                JudgeTemplates = recipe.TemplatesOf(own),
                MeasureEvery = 0
            };
            var model = recipe.Model with { Path = own.From is null ? recipe.Model.Path : ModelOf(own.From) };
            var whole = recipe with
            {
                Name = name,
                Model = model,
                Judge = recipe.Judge with { Templates = alone.JudgeTemplates },
                Stages = [alone],
                Evaluation = null
            };
            var said = RecipeFile.RenderChosen(whole with { Name = "" }).Replace(root, "", StringComparison.Ordinal);
            var run = new StageRun(name, $"{FolderName(name)}-{Identity(said)}", whole);
            runs.Add(run);
            return run;
        }
    }

    // What a recipe says, wherever its folder lies.
    private static string Identity(string recipe) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(recipe)))[..8];

    private static string FolderName(string stage) =>
        string.Concat(stage.ToLowerInvariant().Select(c => char.IsAsciiLetterOrDigit(c) ? c : '-'));
}
