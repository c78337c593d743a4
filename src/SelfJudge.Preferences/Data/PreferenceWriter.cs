using System.Text.Json;
using System.Text.Json.Serialization;
using Parquet;
using Parquet.Serialization;
using SelfJudge.Preferences.Serialization;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Preferences.Data;

/// <summary>Writes preference pairs in the columns that TRL trains on: <c>prompt</c>, <c>chosen</c>, <c>rejected</c>.</summary>
public static class PreferenceWriter
{
    private const string Parquet = ".parquet";
    private const int RowGroupSize = 10_000; // Readers hold a group of rows in memory.

    /// <summary>The supported file extensions: JSON Lines and Parquet.</summary>
    public static IReadOnlyList<string> Extensions { get; } = [".jsonl", Parquet];

    /// <summary>Writes the pairs into a file, one at a time.</summary>
    /// <param name="stream">Receives the file's content.</param>
    /// <param name="name">The file's name. Its extension selects the format and is one of <see cref="Extensions"/>.</param>
    /// <param name="arePlain">Whether each column is plain text instead of a list of turns.</param>
    /// <returns>The number of pairs written.</returns>
    /// <exception cref="DataException">A prompt has several turns, which a plain text cannot hold.</exception>
    public static int Write(Stream stream, string name, IEnumerable<PreferenceExample> pairs, bool arePlain) =>
        arePlain ? Write(stream, name, pairs.Select(PlainRow.Of)) : Write(stream, name, pairs.Select(ConversationalRow.Of));

    private static int Write<T>(Stream stream, string name, IEnumerable<T> rows)
    {
        var count = 0;
        var counted = rows.Select(row =>
        {
            count++;
            return row;
        });
        if (name.EndsWith(Parquet, StringComparison.Ordinal))
            ParquetSerializer.SerializeAsync(counted, stream, new ParquetOptions { RowGroupSize = RowGroupSize }).GetAwaiter().GetResult();
        else
            foreach (var row in counted)
            {
                JsonSerializer.Serialize(stream, row, JsonStyle.Unescaped);
                stream.WriteByte((byte)'\n');
            }
        return count;
    }

    private sealed class ConversationalRow
    {
        [JsonPropertyName("prompt")]
        public List<TurnColumns> Prompt { get; set; } = [];

        [JsonPropertyName("chosen")]
        public List<TurnColumns> Chosen { get; set; } = [];

        [JsonPropertyName("rejected")]
        public List<TurnColumns> Rejected { get; set; } = [];

        public static ConversationalRow Of(PreferenceExample pair) => new()
        {
            Prompt = TurnColumns.Of(pair.Prompt),
            Chosen = TurnColumns.OfResponse(pair.Chosen),
            Rejected = TurnColumns.OfResponse(pair.Rejected),
        };
    }

    private sealed class PlainRow
    {
        [JsonPropertyName("prompt")]
        public string Prompt { get; set; } = "";

        [JsonPropertyName("chosen")]
        public string Chosen { get; set; } = "";

        [JsonPropertyName("rejected")]
        public string Rejected { get; set; } = "";

        public static PlainRow Of(PreferenceExample pair) => new()
        {
            Prompt = pair.Prompt is [{ Role: Role.User } question] ? question.Content
                : throw new DataException($"a prompt has {pair.Prompt.Count} turns, and a plain text holds a single one; it ends with: "
                    + pair.Prompt[^1].Content),
            Chosen = pair.Chosen,
            Rejected = pair.Rejected,
        };
    }
}
