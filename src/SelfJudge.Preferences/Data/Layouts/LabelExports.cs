using System.Text.Json;

namespace SelfJudge.Preferences.Data;

/// <summary>Pairwise labels as Label Studio and Argilla export them. The majority of a row's annotators decides.</summary>
internal static class LabelExports
{
    /// <summary>How the columns with Argilla's answers end in a flat export.</summary>
    public const string Responses = ".responses";

    private static readonly string[] Prompts = ["prompt", "question", "instruction", "input", "text"];
    private static readonly string[] Ties = ["tie", "equal", "both", "neither", "none"];
    private static readonly (string First, string Second)[] Endings = [("1", "2"), ("0", "1"), ("a", "b"), ("left", "right")];

    public static RowLayout LabelStudio { get; } = new("Label Studio", ["data", "annotations"],
        "the side that most `Pairwise` results select; `data` has a prompt, and two answers whose names end in 1 and 2, or a and b",
        row => Voted("Label Studio", row.Value("data")!.Value, names =>
            from annotation in row.Items("annotations")
            where annotation.Value("was_cancelled")?.ValueKind != JsonValueKind.True
            from result in annotation.Items("result")
            where $"{result.Value("type")}" == "pairwise"
            let isTurned = $"{result.Value("to_name")}".Split(',')[0] == names.Second
            let side = $"{result.Value("value")?.Value("selected")}"
            select ($"{result.Value("from_name")}",
                side is "left" or "right" ? side == "left" != isTurned ? names.First : names.Second : side)))
    { Keys = [RowLayouts.EveryKey] };

    public static RowLayout Argilla { get; } = new("Argilla", ["fields", "responses"],
        "the field that most responses to a label or ranking question name first; the fields are named as for Label Studio",
        row => Voted("Argilla", row.Value("fields")!.Value, _ =>
            from question in row.Value("responses")!.Value.EnumerateObject()
            from response in question.Value.EnumerateArray()
            where $"{response.Value("status")}" is "" or "submitted"
            let value = response.Value("value")
            select (question.Name,
                $"{(value is { ValueKind: JsonValueKind.Array } ranked ? ranked.EnumerateArray().FirstOrDefault() : value)}")))
    { Keys = [RowLayouts.EveryKey] };

    /// <summary>Whether a row of chosen and rejected says itself that neither is better.</summary>
    public static bool IsTie(JsonElement row) => row.Has("chosen") && ($"{row.Value("status")}" == "tie"
        || Array.Exists(["score_{0}", "{0}_score", "{0}-rating", "{0}_rating"], key =>
            double.TryParse($"{row.Value(string.Format(null, key, "chosen"))}", out var chosen)
            && double.TryParse($"{row.Value(string.Format(null, key, "rejected"))}", out var rejected) && chosen == rejected));

    /// <summary>The columns that <see cref="IsTie"/> may read.</summary>
    public static bool IsOfTies(string column) => column == "status" || column.Contains("score", StringComparison.Ordinal)
        || column.EndsWith("rating", StringComparison.Ordinal);

    /// <summary>A row of Argilla's flat export in the form of its nested one. Any other row stays as it is.</summary>
    public static JsonElement Nested(JsonElement row)
    {
        var questions = row.EnumerateObject().Where(column => column.Name.EndsWith(Responses, StringComparison.Ordinal)).ToList();
        return questions.Count == 0 ? row : JsonSerializer.SerializeToElement(new
        {
            fields = row,
            responses = questions.Where(question => question.Value.ValueKind == JsonValueKind.Array).ToDictionary(q => q.Name, q =>
                q.Value.EnumerateArray().Select((value, i) =>
                    new { value, status = $"{row.Value($"{q.Name}.status")?.EnumerateArray().ElementAtOrDefault(i)}" })),
        });
    }

    private static RowComparison Voted(string tool, JsonElement fields,
        Func<(string First, string Second), IEnumerable<(string Question, string Pick)>> votes)
    {
        var names = fields.EnumerateObject().Select(field => field.Name).Where(name => !name.StartsWith("model", StringComparison.Ordinal))
            .ToList();
        var pairs = from first in names
                    from ending in Endings
                    where first.EndsWith(ending.First, StringComparison.OrdinalIgnoreCase)
                    from second in names
                    where second.Equals(first[..^ending.First.Length] + ending.Second, StringComparison.OrdinalIgnoreCase)
                    select (first, second);
        if (Array.Find(Prompts, names.Contains) is not { } asked || pairs.ToList() is not [var (a, b)])
            throw new KeyNotFoundException($"an export of {tool} needs the fields prompt, answer1 and answer2, or like names; "
                + fields.Describe());
        var prompt = RowTurns.Prompt(fields.Value(asked)!.Value, asked);
        var given = votes((a, b)).ToLookup(vote => vote.Question, vote => LeadOf(vote.Pick));
        return given.Count == 0 ? RowComparison.None(prompt, "not labelled")
            : given.Where(question => !question.Contains(null)).ToList() is [var only]
                ? RowComparison.Of(prompt, fields.Text(a), fields.Text(b), only.Sum()!.Value)
            : throw new KeyNotFoundException($"an export of {tool} needs exactly one question whose answers are {a}, {b} or tie");

        // A bare number is no pick: it may as well be a rating.
        int? LeadOf(string pick) => Means(pick, a) ? 1 : Means(pick, b) ? -1 : Ties.Contains(Plain(pick)) ? 0 : null;

        static bool Means(string pick, string field) => Plain(pick) is var said
            && (said == Plain(field) || said is "a" or "b" && Plain(field).EndsWith(said, StringComparison.Ordinal));

        static string Plain(string text) => string.Concat(text.Where(char.IsLetterOrDigit)).ToLowerInvariant();
    }
}
