using System.Text.Json;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Settings;

namespace SelfJudge.Preferences.Data;

/// <summary>The layouts that rows may be of, and which of them a row is.</summary>
internal sealed class RowLayouts
{
    // Commands that read prompts alone do not have it.
    private const string ColumnsOption = "--columns prompt=…,chosen=…,rejected=…, or data.columns in a recipe";

    // Read whatever the layout: turns, prompts and answers, and what rows to be scored bring.
    private static readonly string[] Common =
        [.. RowTurns.Keys, .. ScoredRows.Columns, "prompt", "chosen", "rejected", "instruction", "answer", "winner", "completions",
            "tokens", .. RowNormalizer.TurnKeys];

    private readonly IReadOnlyList<RowLayout> _pairs, _answers;
    private readonly RowLayout? _given, _otherwise;

    private RowLayouts(IReadOnlyList<RowLayout> pairs, RowLayout? otherwise) =>
        (_pairs, _answers, _otherwise) = (pairs, KnownLayouts.Answers, otherwise);

    private RowLayouts(ColumnPaths columns) => (_pairs, _answers, _given) = ([], [], NamedColumns.Layout(columns));

    /// <summary>Those that are known.</summary>
    public static RowLayouts Known { get; } = new(KnownLayouts.Pairs, null);

    /// <summary>In the first revision rows are read as they stand, and labels beside answers are not.</summary>
    public int Revision { get; private init; } = Revisions.Latest;

    /// <summary>Those that are known, and prompts alone.</summary>
    public static RowLayouts OfPrompts(int revision) => new(KnownLayouts.Pairs, KnownLayouts.Prompts) { Revision = revision };

    /// <summary>The one that a user describes, or else those that are known.</summary>
    public static RowLayouts By(ColumnPaths? columns, int revision = Revisions.Latest) =>
        columns is not null ? new(columns) { Revision = revision } : revision > Revisions.First ? Known
        : new([.. KnownLayouts.Pairs.Select(l => l == UltraFeedback.Layout ? UltraFeedback.FirstRevision : l)], null)
        { Revision = revision };

    /// <summary>A row as layouts are to read it (<see cref="RowNormalizer"/>).</summary>
    public JsonElement Normalize(JsonElement row, Action<string> note) =>
        Revision == Revisions.First ? row : RowNormalizer.Normalize(row, _given?.Columns ?? [], note);

    /// <summary>What rows are to have, for messages.</summary>
    public string Expected => _given is not null ? $"Rows must have {string.Join(", ", _given.Columns.Select(c => $"\"{c}\""))}"
        : $"The known layouts are {string.Join("; ", _pairs.Concat(_answers).Select(l => l.Name))}. "
            + (_otherwise is null ? $"Name the columns of any other: {ColumnsOption}" : "Or give each row a \"prompt\"");

    /// <summary>The layout of a row.</summary>
    /// <exception cref="KeyNotFoundException">It is of none, or could be of two; the message says what is known.</exception>
    public RowLayout Of(JsonElement row)
    {
        if (_given is not null)
            return _given;
        HashSet<string> columns = row.ValueKind != JsonValueKind.Object ? []
            : [.. row.EnumerateObject().Where(p => p.Value.ValueKind != JsonValueKind.Null).Select(p => p.Name)];
        // TRL's columns say all that there is to say, whatever stands beside them.
        return KnownLayouts.Trl.Columns.All(columns.Contains) ? KnownLayouts.Trl
            : Find(_pairs, columns) ?? Judged(Find(_answers, columns), row) ?? _otherwise
            ?? throw (columns.Contains("chosen") ? RowValues.NoText("rejected")
                : columns.Contains("rejected") ? RowValues.NoText("chosen")
                : new KeyNotFoundException($"the row has no known layout: {row.Describe()}. {Expected}"));
    }

    /// <summary>The keys that rows of these columns may be read by; any others may hold whatever they like.</summary>
    public IReadOnlySet<string> KeysOf(IReadOnlyCollection<string> columns) =>
        (_given is not null ? [.. RowTurns.Keys, .. _given.Columns, .. _given.Keys]
            : Common.Concat(_pairs.Concat(_answers).Where(l => l.Columns.All(columns.Contains))
                .SelectMany(l => l.Columns.Concat(l.Keys).Concat(_answers.Contains(l) ? JudgedAnswers.Columns : []))))
        .ToHashSet(StringComparer.Ordinal);

    // Who wants prompts alone wants one for each row.
    private RowLayout? Judged(RowLayout? answers, JsonElement row) =>
        answers is null || _otherwise is not null || Revision == Revisions.First ? answers : JudgedAnswers.Of(answers, row);

    // Of two whose columns a row has, the one with more: it asks for all that the other does.
    private RowLayout? Find(IReadOnlyList<RowLayout> layouts, HashSet<string> columns)
    {
        var fitting = layouts.Where(l => l.Columns.All(columns.Contains)).ToList();
        fitting = [.. fitting.Where(l => !fitting.Any(o => o.Columns.Count > l.Columns.Count && l.Columns.All(o.Columns.Contains)))];
        return fitting.Count < 2 ? fitting.FirstOrDefault()
            : throw new KeyNotFoundException(
                $"the row could be of {string.Join(" or of ", fitting.Select(l => $"{l.Name} ({string.Join(", ", l.Columns)})"))}: "
                + (_otherwise is null ? $"name the columns to read, {ColumnsOption}" : "remove the columns of one of them"));
    }
}
