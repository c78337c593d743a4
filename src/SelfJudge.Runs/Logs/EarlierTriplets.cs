using System.Text.Json;
using System.Text.Json.Nodes;
using Parquet.Serialization;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Runs.Logs;

/// <summary>Reads triplets in the old format, whose columns have other names than TRL's and hold texts instead of turns.</summary>
internal static class EarlierTriplets
{
    /// <summary>Whether a line of a journal has the old format.</summary>
    public static bool IsOne(ReadOnlySpan<byte> line) => line.StartsWith("{\"RunStep\""u8);

    /// <summary>The row with today's columns.</summary>
    public static JsonObject Renamed(JsonObject row) => new(row.Select(p => KeyValuePair.Create(
        JsonNamingPolicy.SnakeCaseLower.ConvertName(p.Key),
        p.Key switch
        {
            nameof(TripletRow.Prompt) => Turns(p.Value, text => TurnColumns.Of([new Turn(Role.User, text)])),
            nameof(TripletRow.Chosen) or nameof(TripletRow.Rejected) => Turns(p.Value, TurnColumns.OfResponse),
            _ => p.Value?.DeepClone(),
        })));

    /// <summary>The rows of a Parquet file, each as JSON.</summary>
    public static async Task<IEnumerable<JsonObject>> Read(string file)
    {
        await using var stream = File.OpenRead(file);
        return (await ParquetSerializer.DeserializeUntypedAsync(stream)).Data
            .Select(row => Renamed(JsonSerializer.SerializeToNode(row)!.AsObject()));
    }

    private static JsonNode? Turns(JsonNode? text, Func<string, List<TurnColumns>> turns) =>
        text is null ? null : JsonSerializer.SerializeToNode(turns(text.GetValue<string>()));
}
