using SelfJudge.Preferences.Faithfulness;
using SelfJudge.Preferences.Randomness;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Records;
using SelfJudge.Preferences.Rewriting;

namespace SelfJudge.Preferences.Data.Tasks;

/// <summary>Fits the judge that a recipe asks for to a task's examples.</summary>
internal static class TaskJudge
{
    public static bool Suits(Recipe recipe, List<TaskExample> examples) =>
        FaithfulnessScore.Suits(examples.ConvertAll(example => example.ToDescription()), FormatOf(recipe));

    public static FaithfulnessScore Fit(Recipe recipe, List<TaskExample> learned)
    {
        var weights = recipe.Judge.Faithfulness;
        if (!recipe.ChecksFaithfulness)
            return new(weights, null);
        var judge = FaithfulnessScore.Fit(weights, FormatOf(recipe), learned.Select(e => e.ToDescription()));
        if (!recipe.Task!.Rewrite || judge.Cells is not { } cells)
            return judge;
        var patterns = ExampleSentences.PatternsOf(cells, RowsOf(cells, learned));
        return judge with { Cells = cells with { Sentences = patterns } };
    }

    /// <summary>What a model that rewrites learns beside the examples themselves.</summary>
    /// <param name="data">Its prompts give further values.</param>
    public static IEnumerable<TaskExample> Variations(FaithfulnessScore judge, List<TaskExample> learned,
        TrainingData data, ulong seed)
    {
        if (judge is not { Rewrites: true, Cells: { } cells })
            return [];
        var rows = Enumerable.Range(0, Math.Min(FaithfulnessScore.MostExamples, data.PromptCount ?? 0))
            .Select(n => data.Prompt(n)).ExceptBy(data.HeldOutPrompts.Select(ExampleData.KeyOf), ExampleData.KeyOf)
            .Select(prompt => cells.Format.Read(prompt[^1].Content));
        var usual = learned[0].Prompt;
        return from text in Curriculum.Of(cells, RowsOf(cells, learned), rows, Seeds.Derive(seed, "variations"))
               let record = usual[^1] with { Content = cells.Format.Write(text.Cells) }
               select new TaskExample([.. usual.SkipLast(1), record], text.Text, Place: "", Row: null);
    }

    private static RecordFormat? FormatOf(Recipe recipe) => recipe.Rules.ReadsCells ? recipe.Task!.Format : null;

    private static List<RowText> RowsOf(CellHabits cells, List<TaskExample> examples) =>
        [.. examples.TakeLast(FaithfulnessScore.MostExamples).Select(e => e.ToDescription().In(cells.Format))];
}
