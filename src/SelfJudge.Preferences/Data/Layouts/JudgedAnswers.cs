using System.Text.Json;

namespace SelfJudge.Preferences.Data;

/// <summary>Rows of a layout of answers alone that have a further column: whether the answer is good, or a worse one.</summary>
internal static class JudgedAnswers
{
    private static readonly string[] Labels = ["label", "kto_tag"], Rejections = ["rejected_response", "rejected_messages", "rejected"];
    private static readonly string[] Ratings = ["score", "rating", "reward", "feedback", "labels"];

    // One object for each, since rows are gathered by their layout.
    private static readonly Dictionary<(RowLayout, string), RowLayout> Layouts =
        (from answers in KnownLayouts.Answers from column in Labels.Concat(Rejections) select (answers, column))
        .ToDictionary(k => k, k => Labels.Contains(k.column) ? Labelled(k.answers, k.column) : Paired(k.answers, k.column));

    public static IEnumerable<string> Columns => [.. Labels, .. Rejections, .. Ratings];

    /// <summary>The layout that reads such a column too; <paramref name="answers"/> where the row has none.</summary>
    /// <exception cref="KeyNotFoundException">A labelled row cannot be read.</exception>
    public static RowLayout Of(RowLayout answers, JsonElement row)
    {
        var column = Array.Find(Rejections, c => row.Value(c) is { ValueKind: not (JsonValueKind.True or JsonValueKind.False) })
            ?? Array.Find(Labels, c => IsGood(row, c) is not null);
        var layout = column is null ? answers : Layouts[(answers, column)];
        _ = layout.GroupOf?.Invoke(row);
        return layout;
    }

    /// <summary>Reads KTO's rows as good and bad single answers.</summary>
    public static RowLayout KtoAnswers =>
        Layouts[(KnownLayouts.Answers.First(layout => layout.Columns is ["prompt", "completion"]), "label")];

    /// <summary>Whether the rows of one prompt are KTO's, and are all good or all bad.</summary>
    public static bool IsKtoWithoutPair(RowLayout layout, IEnumerable<JsonElement> rows) =>
        layout.Columns is ["prompt", "completion", "label"]
        && rows.Select(row => IsGood(row, "label")).Distinct().ToList() is [not null];

    /// <summary>Columns of a row that may say how good its answer is, in a way that is not understood.</summary>
    public static IEnumerable<string> Unread(JsonElement row) => Columns.Where(c => row.Value(c) is not null);

    private static bool? IsGood(JsonElement row, string column) => RowValues.Truth($"{row.Value(column)}");

    private static RowLayout Labelled(RowLayout answers, string column) => new($"{answers.Name} with {column}", answers.Columns, "", rows =>
    {
        var prompt = answers.Read(rows).Single().Prompt;
        return [new RowComparison(prompt, random =>
        {
            List<string> Texts(bool good) => [.. rows.Where(r => IsGood(r, column) == good)
                .SelectMany(r => UsualSpelling.Read(answers, [r]).Single().Pairs(random).Pairs).Select(p => p.Chosen)];
            var bad = Texts(false);
            List<PreferenceExample> pairs = [.. Texts(true).Except(bad)
                .Select(good => new PreferenceExample(prompt, good, bad.Count > 0 ? random.Pick(bad) : "") { IsAnswer = bad.Count == 0 })];
            return new(pairs, pairs.Count > 0 ? null : $"\"{column}\" marks every answer to the prompt as bad");
        })];
    })
    {
        Together = answers.Columns[0],
        GroupOf = row => string.Join('\0', UsualSpelling.Read(answers, [row]).Single().Prompt),
    };

    private static RowLayout Paired(RowLayout answers, string column) => new($"{answers.Name} with {column}", answers.Columns, "", row =>
    {
        var answer = answers.Read([row]).Single();
        var rejected = RowTurns.Answer(row.Value(column), column, answer.Prompt);
        return new RowComparison(answer.Prompt, random =>
        {
            var made = answer.Pairs(random);
            return made with { Pairs = [.. made.Pairs.Select(p => p with { Rejected = rejected, IsAnswer = false })] };
        });
    });
}
