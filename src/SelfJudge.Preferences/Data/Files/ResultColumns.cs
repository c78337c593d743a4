using System.Text.Json;

namespace SelfJudge.Preferences.Data;

/// <summary>
/// The columns that a file of results adds to its input. A name that is taken gets "model_" in front.
/// </summary>
internal static class ResultColumns
{
    public const string Answer = "answer", Score = "score", Doubt = "doubt", Check = "check", Hash = "answer_hash";
    public const string Error = "error", Job = "job", Version = "policy_version";

    private const string Prefix = "model_";
    private const int JobLength = 16;

    /// <summary>What has to go before some names, so that none of them is taken.</summary>
    public static string PrefixFor(IReadOnlyList<string> taken, params string[] names) =>
        names.Intersect(taken, StringComparer.OrdinalIgnoreCase).Any()
            ? Prefix + PrefixFor(taken, Array.ConvertAll(names, name => Prefix + name)) : "";

    public static string Free(string name, IReadOnlyList<string> taken) => PrefixFor(taken, name) + name;

    /// <summary>A row's columns of one kind. Results that were submitted again have several.</summary>
    public static List<string> All(JsonElement row, string kind) => row.Columns().FindAll(name => Is(name, kind));

    /// <summary>The value in the column of a kind that was added last.</summary>
    public static JsonElement? Last(JsonElement row, string kind) =>
        All(row, kind) is [.., var name] ? row.Value(name) : null;

    public static bool Is(string column, string kind) =>
        column == kind || column.StartsWith(Prefix, StringComparison.Ordinal) && Is(column[Prefix.Length..], kind);

    public static bool IsOne(string column) =>
        Array.Exists([Answer, Score, Doubt, Check, Hash, Error, Job], kind => Is(column, kind));

    /// <summary>Whether a cell shows that its row is a result.</summary>
    public static bool MarksResults(string column, string cell) =>
        Is(column, Hash) || Is(column, Job) && cell.Length == JobLength && cell.All(char.IsAsciiHexDigitLower);

    public static bool IsResult(JsonElement row) => row.Columns().Exists(name =>
        (Is(name, Hash) || Is(name, Job)) && MarksResults(name, $"{row.Value(name)}"));

    /// <summary>The column that a model wrote, as opposed to an answer key; null if nothing tells.</summary>
    public static string? AnswerOf(JsonElement row) => All(row, Answer).MaxBy(name => name.Length) switch
    {
        // Only an input that had "model_answer", and no "answer", gives this order.
        _ when IsResult(row) && All(row, Answer) is [.., Answer] && FollowsInput(row) => Answer,
        Answer when !IsResult(row) => null,
        var longest => longest,
    };

    /// <summary>Those of a table's columns that a task's results have added beside the answer.</summary>
    public static IEnumerable<string> AddedTo(List<string> columns) =>
        from hash in columns
        where Is(hash, Hash)
        let prefix = hash[..^Hash.Length]
        from column in columns
        where column == hash || column == prefix + Doubt || column == prefix + Check || Is(column, Version)
            || columns.IndexOf(column) > columns.IndexOf(hash) && (Is(column, Error) || Is(column, Job))
        select column;

    private static bool FollowsInput(JsonElement row) =>
        row.Columns().SkipWhile(name => name != Answer).Skip(1).FirstOrDefault() is { } next
        && Array.Exists([Score, Doubt, Error, Job], kind => Is(next, kind));
}
