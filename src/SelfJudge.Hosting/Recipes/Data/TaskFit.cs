using SelfJudge.Answering.Graders;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Modeling.Tokenizers;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Data.Tasks;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Logs;
using SelfJudge.Runs.Planning;

namespace SelfJudge.Hosting.Recipes;

/// <summary>Checks before a run that a task's rows fit its model.</summary>
internal static class TaskFit
{
    public static PromptEncoder EncoderOf(Recipe recipe) =>
        ModelFolder.ReadEncoder(recipe.Model.Path!, recipe.Model.DialogueTemplate, recipe.Model.MaxLength)
            .With(recipe.Model.Thinking, recipe.Revision);

    /// <summary>The most tokens that answers like these may need.</summary>
    public static int TokensFor(Recipe recipe, List<TaskExample> examples)
    {
        var encoder = EncoderOf(recipe);
        var longest = examples.Max(example => encoder.EncodeAnswered(example.Prompt, example.Answer).Response.Length);
        return 16 + longest * 3 / 2;
    }

    /// <summary>The characters above which a few answers dwarf the others or do not fit; null if none does.</summary>
    public static int? LongestAnswer(Recipe recipe, List<TaskExample> examples)
    {
        const int AlwaysAllowed = 500, TimesUsual = 3;
        var encoder = EncoderOf(recipe);
        var ordered = examples.DistinctBy(example => example.Answer).OrderBy(example => example.Answer.Length).ToList();
        var usual = ordered[(ordered.Count - 1) * 9 / 10].Answer.Length;
        var limit = Math.Max(AlwaysAllowed, TimesUsual * usual);
        var shortest = ordered.Where(example => example.Answer.Length > usual).FirstOrDefault(example =>
            example.Answer.Length > limit || LengthOf(encoder, example.Prompt, example.Answer) > encoder.MaxLength);
        return shortest is null ? null : Math.Min(limit, shortest.Answer.Length - 1);
    }

    /// <exception cref="DataException">A row is wrong or too long.</exception>
    public static ExampleData Read(Recipe recipe, TaskRows? rows = null)
    {
        var data = new ExampleData(recipe, TaskLogs.Inherited(recipe), rows);
        data.Check(recipe);
        ModelFolder.Check(recipe.Model.Path!, recipe.Model.DialogueTemplate);
        var encoder = EncoderOf(recipe);
        DataFit.CheckRoles(data, encoder);
        // The judge would hold it against an answer that the model never saw the beginning of its record.
        foreach (var row in data.Rows.Where(IsRead))
            if (LengthOf(encoder, row.Prompt, row.Given ?? "") is var length && length > encoder.MaxLength)
                throw new DataException($"{row.Place}: this row is too long: it has {length:N0} tokens, and the model "
                    + $"takes {encoder.MaxLength:N0}. Shorten it, or name fewer columns with --from");
        var prompts = Enumerable.Range(0, data.PromptCount ?? 0).Select(n => data.Prompt(n));
        GraderSet.CheckRows(recipe.Judge.Graders, prompts.Concat(data.HeldOutPrompts));
        return data;

        bool IsRead(PromptRow row) =>
            row.Error is null && row.Prompt[^1].Content != ""
            && !(row.Author != Authorship.Corrected && row.Given?.Length > recipe.Task!.LongestAnswer);
    }

    private static int LengthOf(PromptEncoder encoder, IReadOnlyList<Turn> prompt, string answer) =>
        encoder.EncodeTaught([.. prompt, new(Role.Assistant, answer)]).Ids.Length;
}
