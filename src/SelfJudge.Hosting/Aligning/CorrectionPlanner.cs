using SelfJudge.Answering;
using SelfJudge.Hosting.Recipes;
using SelfJudge.Preferences.Data.Tasks;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Tasks;
using SelfJudge.Runs.Continuing;

namespace SelfJudge.Hosting.Aligning;

/// <summary>Applies the options of <c>align</c> to a <see cref="CorrectionDraft"/>.</summary>
internal sealed class CorrectionPlanner(Continuation earlier, AlignOptions options, RecipeOverrides settings,
    List<string> files)
{
    private string Name => earlier.Run.Name;

    public PlanDraft Draft()
    {
        CheckOptions();
        var (recipe, data) = new CorrectionDraft(earlier, RunRecipe.DataOf(files), WithSettings).Make();
        return new(recipe, data);
    }

    private Recipe WithSettings(Recipe recipe) =>
        RunRecipe.Resolve(RecipeFile.With(recipe, $"continuing {Name}", settings), isPlan: false);

    private void CheckOptions()
    {
        var task = earlier.Earlier.Task!;
        if (options.Data.Count == 0)
            throw new UserError($"{Name} has learned from examples: give it corrections with --data, or new rows with "
                + "'submit ROWS --learn NEW'");
        var changed = options switch
        {
            { Fill: { } fill } when !TaskRecipe.Columns.Equals(fill, task.Fill) => "--fill",
            { System: { } system } when system != task.System => "--system",
            { Columns: not null } when task.Fill is not null => "--columns",
            { From: [_, ..] } => "--from",
            { WholeTexts: true } when task.Unsupported != UnsupportedText.Learn => "--whole-texts",
            { Graders: [_, ..] } => "--grader",
            { TopLayers: true } => "--top-layers",
            _ => TaskPlanner.OptionOfPreferences(options),
        };
        if (changed is not null)
            throw new UserError($"{changed}: {Name} keeps its task, so leave this out, or align the original model");
        if (task.Fill is null && files.Find(file => !TaskRows.HoldsExamples(file, options.Columns)) is { } other)
            throw new UserError($"{other} holds no examples: give {Name} its corrected results, or prompts with "
                + "single answers");
    }
}
