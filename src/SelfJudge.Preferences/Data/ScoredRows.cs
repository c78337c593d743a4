using System.Text.Json;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Preferences.Data;

/// <summary>A preference row to be scored: a prompt and two responses.</summary>
/// <param name="Row">Its index in the data, from 0, not counting blank lines.</param>
/// <param name="Place">Its file and line.</param>
/// <param name="Ids">Token ids that stand for the texts; null where the texts are to be tokenized.</param>
/// <param name="Recorded">The log-probabilities that the row itself carries; null where it has none.</param>
public sealed record ScoredRow(int Row, string Place, IReadOnlyList<Turn> Prompt, string Chosen, string Rejected, ScoredIds? Ids,
    RecordedLogProbs? Recorded);

/// <summary>A row's token ids: the prompt's, begin token included, and the responses'.</summary>
public sealed record ScoredIds(int[] Prompt, int[] Chosen, int[] Rejected);

/// <summary>Log-probabilities of a row's responses, summed over their tokens, in nats.</summary>
public sealed record RecordedLogProbs(double PolicyChosen, double PolicyRejected, double ReferenceChosen, double ReferenceRejected);

/// <summary>
/// Reads preference rows for scoring, in the same way as training, but keeps rows that training would skip as uninformative. An
/// UltraFeedback row yields its overall pair. Two dialogue texts that share no complete prompt, or are taken verbatim, are split after the
/// last <c>Assistant:</c> that they have in common. Token ids in <c>prompt_ids</c>, <c>chosen_ids</c> and <c>rejected_ids</c> are used
/// unchanged.
/// </summary>
public static class ScoredRows
{
    private const string Assistant = "Assistant:";
    private const ulong Seed = 1; // draws the rejected response of a row of UltraFeedback as a run of the first seed does

    private static readonly string[] ResponseKeys = ["chosen", "rejected"];

    /// <param name="path">A file in any format that training accepts, or a folder of such files.</param>
    /// <param name="verbatim">Keep every character: a dialogue's prompt is one turn of text. Else it is split into its turns, and white
    /// space around them is dropped.</param>
    /// <param name="vocabulary">The vocabulary size, which every id must be below; null if it is not known yet.</param>
    /// <param name="columns">The columns of prompt and responses, for rows in an unknown layout.</param>
    /// <exception cref="DataException">The file is missing, damaged or empty, or a row cannot be read; the message names the
    /// line.</exception>
    public static IEnumerable<ScoredRow> Read(string path, bool verbatim, int? vocabulary = null, ColumnPaths? columns = null)
    {
        var (row, layouts) = (0, RowLayouts.By(columns));
        foreach (var source in RowFiles.DataOf(path, layouts))
            yield return Parse(source, row++, layouts, verbatim, vocabulary);
        if (row == 0)
            throw new DataException($"{path}: holds no rows");
    }

    private static ScoredRow Parse(SourceRow source, int row, RowLayouts layouts, bool verbatim, int? vocabulary)
    {
        DataException Bad(string what) => new($"{source.Place}: {what}");
        if (source.Value is not { } json)
            throw Bad(source.Problem!);
        try
        {
            if (json.ValueKind != JsonValueKind.Object)
                throw Bad("not a JSON object");
            var recorded = Recorded(json);
            if (Ids(json, vocabulary, Bad) is { } ids)
                return new ScoredRow(row, source.Place, [], "", "", ids, recorded);
            json = verbatim ? json : layouts.Normalize(json, _ => { });
            var layout = layouts.Of(json);
            var areTexts = layout == HhDialogue.Layout && ResponseKeys.All(k => json.Value(k) is { ValueKind: JsonValueKind.String });
            if (!(areTexts && verbatim))
            {
                var (pairs, skipped) = layout.Together is null && layouts.Read(layout, [json], _ => { }) is [var comparison]
                    ? comparison.Pairs(PreferenceFiles.Draws(Seed, source.CleanNumber))
                    : throw Bad($"a row of {layout.Name} is not one pair: write the pairs with 'selfjudge data export', and score those");
                if (skipped is null)
                    return !pairs[0].IsAnswer
                        ? new ScoredRow(row, source.Place, pairs[0].Prompt, pairs[0].Chosen, pairs[0].Rejected, null, recorded)
                        : throw Bad("the row has an answer, and no rejected response to score beside it");
                if (!areTexts)
                    throw Bad(skipped);
            }
            string chosen = json.Text("chosen"), rejected = json.Text("rejected");
            var common = chosen.AsSpan().CommonPrefixLength(rejected);
            var last = chosen[..common].LastIndexOf(Assistant, StringComparison.Ordinal);
            if (last < 0)
                throw Bad($"the row has no \"prompt\", and its two dialogues share no text up to an \"{Assistant}\"");
            var end = last + Assistant.Length;
            if (verbatim)
                return new ScoredRow(row, source.Place, [new Turn(Role.User, chosen[..end])], chosen[end..], rejected[end..], null,
                    recorded);
            return HhDialogue.Prompt(chosen[..end]) is { } prompt
                ? new ScoredRow(row, source.Place, prompt, chosen[end..].Trim(), rejected[end..].Trim(), null, recorded)
                : throw Bad("no turn of \"Human:\" stands before the responses");
        }
        catch (Exception e) when (e is InvalidOperationException or KeyNotFoundException)
        {
            throw Bad(e.Message);
        }
    }

    private static ScoredIds? Ids(JsonElement json, int? vocabulary, Func<string, DataException> bad)
    {
        // A column of a Parquet file that has them for other rows is null.
        var there = RowLayouts.IdKeys.Count(k => json.Value(k) is not null);
        if (there == 0)
            return null;
        if (there < RowLayouts.IdKeys.Length)
            throw bad($"the row has some of {string.Join(", ", RowLayouts.IdKeys.Select(k => $"\"{k}\""))}, but not all");
        var ids = RowLayouts.IdKeys.Select(key => Array(json.GetProperty(key), key, vocabulary, bad)).ToArray();
        return ids[0].Length == 0 ? throw bad("\"prompt_ids\" is empty: nothing predicts a response's first token")
            : new ScoredIds(ids[0], ids[1], ids[2]);
    }

    private static int[] Array(JsonElement value, string key, int? vocabulary, Func<string, DataException> bad)
    {
        if (value.ValueKind != JsonValueKind.Array)
            throw bad($"\"{key}\" is not a list of token ids");
        var ids = new int[value.GetArrayLength()];
        for (var i = 0; i < ids.Length; i++)
        {
            if (value[i].ValueKind != JsonValueKind.Number || !value[i].TryGetInt32(out ids[i]) || ids[i] < 0)
                throw bad($"\"{key}\" has {value[i].GetRawText()}, which is not a token id");
            if (ids[i] >= vocabulary)
                throw bad($"\"{key}\" has the token {ids[i]}, which is not in the model's vocabulary of {vocabulary}");
        }
        return ids;
    }

    private static RecordedLogProbs? Recorded(JsonElement json)
    {
        double?[] found = [.. RowLayouts.LogProbKeys.Select(key =>
            json.Value(key) is { ValueKind: JsonValueKind.Number } value ? value.GetDouble() : (double?)null)];
        return found is [{ } chosen, { } rejected, { } referenceChosen, { } referenceRejected]
            ? new RecordedLogProbs(chosen, rejected, referenceChosen, referenceRejected) : null;
    }
}
