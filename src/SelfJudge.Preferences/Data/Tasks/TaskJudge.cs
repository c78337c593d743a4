using SelfJudge.Preferences.Faithfulness;
using SelfJudge.Preferences.Randomness;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Records;
using SelfJudge.Preferences.Rewriting;
using SelfJudge.Preferences.Tasks;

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
        var patterns = ExampleSentences.PatternsOf(cells, RowsOf(cells.Format, learned));
        var reviewed = RowsOf(cells.Format, learned.FindAll(ExampleSets.IsCorrection));
        var corrected = from sentence in patterns is null ? [] : ExampleSentences.Of(cells, reviewed, patterns.Subject)
                        select new RowText(sentence.Cells, sentence.Text);
        return judge with { Cells = cells with { Sentences = patterns, Corrected = CorrectedSentences.Of(corrected) } };
    }

    /// <summary>The examples, and for a model that rewrites also their variations and single sentences.</summary>
    /// <param name="data">Its prompts give further values.</param>
    public static List<TaskExample> WithVariations(FaithfulnessScore judge, List<TaskExample> learned,
        TrainingData data, ulong seed)
    {
        if (judge is not { Rewrites: true, Cells: { } habits })
            return learned;
        var format = habits.Format;
        var rows = Enumerable.Range(0, Math.Min(FaithfulnessScore.MostExamples, data.PromptCount ?? 0))
            .Select(n => data.Prompt(n)).ExceptBy(data.HeldOutPrompts.Select(ExampleData.KeyOf), ExampleData.KeyOf)
            .Select(prompt => format.Read(prompt[^1].Content));
        var varied = Curriculum.Of(habits, RowsOf(format, learned), rows, Seeds.Derive(seed, "variations"));
        return [.. learned.Select(example => InOrder(example, example.ToDescription().In(format))),
            .. varied.Select(text => InOrder(learned[0], text))];

        // A model that has learned to follow its record need not remember which cells it has passed over.
        TaskExample InOrder(TaskExample example, RowText text)
        {
            var cells = AlignedText.CellsOf(habits.Lexicon.Align(text).Segments).Union(text.Cells);
            var record = example.Prompt[^1] with { Content = format.Write([.. cells]) };
            return example with { Prompt = [.. example.Prompt.SkipLast(1), record], Answer = text.Text };
        }
    }

    /// <summary>Some of the learned examples as the model is to write them.</summary>
    /// <exception cref="DataException">Nothing is left of them.</exception>
    public static List<TaskExample> Trimmed(TaskRecipe task, List<TaskExample> learned, List<TaskExample> some)
    {
        if (task.Unsupported != UnsupportedText.Drop)
            return some;
        var trimmer = new Trimmer(RowsOf(task.Format, learned));
        // Whoever has reviewed an answer had only its row in view.
        List<TaskExample> kept = [.. from example in some
                                     let text = example.Author != Authorship.Written ? example.Answer
                                         : trimmer.Trim(example.ToDescription().In(task.Format))
                                     where text is not null
                                     select example with { Answer = text }];
        return kept.Count > 0 ? kept : throw new DataException("task.unsupported: no example has a sentence that its "
            + "row gives: write some from their rows alone, or set this key to mark");
    }

    public static List<RowText> RowsOf(RecordFormat format, List<TaskExample> examples) =>
        [.. examples.TakeLast(FaithfulnessScore.MostExamples).Select(example => example.ToDescription().In(format))];

    private static RecordFormat? FormatOf(Recipe recipe) => recipe.Rules.ReadsCells ? recipe.Task!.Format : null;
}
