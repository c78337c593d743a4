using SelfJudge.Answering;
using SelfJudge.Modeling.Tokenizers;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Planning;

namespace SelfJudge.Hosting.Recipes;

/// <summary>What a run's user is told of its data before the first step.</summary>
internal static class DataNotes
{
    private const int PlacesShown = 5;

    /// <summary>Which rows were left out, and why.</summary>
    public static void PrintSkipped(DataReport report)
    {
        foreach (var note in report.Notes)
            Notes.Tell($"  note: {note}");
        foreach (var (reason, rows) in report.Skipped)
            Notes.Tell($"  skipped {rows.Count}: {reason}: "
                + $"{string.Join(", ", rows.Places.Take(PlacesShown))}{(rows.Count > PlacesShown ? ", …" : "")}");
        foreach (var problem in report.Problems)
            Notes.Tell($"    {problem}");
        if (report.Malformed > report.Problems.Count)
            Notes.Tell($"    and {report.Malformed - report.Problems.Count} more");
    }

    /// <summary>What does not fit: steps larger than the data, and text that is cut.</summary>
    /// <param name="data">Null for the built-in world, whose sentences are short.</param>
    public static void Print(Recipe recipe, FileTrainingData? data)
    {
        if (data is null)
            return;
        var notes = DataFit.Steps(recipe, data).Concat(RepeatedPairs(recipe, data)).ToList();
        var encoder = recipe.Model.Path is null ? null : TaskFit.EncoderOf(recipe);
        if (encoder is not null)
        {
            DataFit.CheckRoles(data, encoder);
            CheckJudgeTemplates(recipe, data, encoder);
            if (Spelled(data, encoder).Warning is { } spelled)
                notes.Add(new FitNote(spelled, IsWarning: true));
        }
        if (encoder is not null && recipe.Stages.Any(s => !s.Spec.IsRollout))
        {
            var hasDialogues = recipe.Stages.Any(s => s.PolicyExamples > 0)
                && data.Answers.Any(pair => pair.Prompt.Any(turn => turn.Role == Role.Assistant));
            notes.AddRange(TemplateFit.Notes(encoder, hasDialogues).Select(note => new FitNote(note, IsWarning: true)));
            var lengths = DataFit.Lengths(recipe, data, encoder);
            notes.AddRange(lengths);
            if (lengths.Count == 0)
                Notes.Tell($"lengths: all sampled data fits into {encoder.MaxLength:N0} tokens");
            foreach (var shares in DataFit.LossShares(recipe, data, encoder))
                Notes.Tell($"loss: {shares.Text}");
        }
        foreach (var note in notes)
            if (note.IsWarning)
                Notes.Say($"warning: {note.Text}");
            else
                Notes.Tell($"lengths: {note.Text}");
    }

    private static IEnumerable<FitNote> RepeatedPairs(Recipe recipe, FileTrainingData data)
    {
        if (recipe.ProbeReader is null)
            return [];
        var census = PairCensus.Of(data.Pairs.Concat(data.HeldOutPairs));
        // A weight above 1 asks for copies.
        var copies = recipe.Data.Sources.Any(source => source.Weight > 1) ? null : census.CopiesWarning;
        return new[] { copies, census.ContradictionsWarning }.OfType<string>().Select(text => new FitNote(text, IsWarning: true));
    }

    private static void CheckJudgeTemplates(Recipe recipe, FileTrainingData data, PromptEncoder encoder)
    {
        try
        {
            DataFit.CheckJudgeTemplates(recipe, data, encoder);
        }
        catch (ArgumentException e)
        {
            throw new UserError(e.Message);
        }
    }

    private static SpecialTexts Spelled(FileTrainingData data, PromptEncoder encoder)
    {
        var spelled = SpecialTexts.Of(encoder);
        foreach (var pair in data.Answers.Concat(data.HeldOutPairs))
            spelled.Add(pair);
        for (var n = 0; data.Answers.Count == 0 && n < data.PromptCount; n++)
            spelled.Add(data.Prompt(n));
        return spelled;
    }
}
