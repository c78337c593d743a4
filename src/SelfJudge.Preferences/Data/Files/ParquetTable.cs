using System.Text.Json;
using Parquet;
using Parquet.Schema;

namespace SelfJudge.Preferences.Data;

/// <summary>Writes rows as a Parquet file. A column has the type that all its values share, or else is text.</summary>
internal static class ParquetTable
{
    private const int RowGroupSize = 10_000;

    public static async Task Write(Stream stream, IReadOnlyList<string> columns, IReadOnlyList<JsonElement> rows,
        TableShape shape)
    {
        var schema = new ParquetSchema(
            columns.Select(name => FieldOf(name, rows.Select(row => row.Value(name)), shape.Dates.Contains(name))));
        await using var writer = await ParquetWriter.CreateAsync(schema, stream);
        foreach (var some in rows.Chunk(RowGroupSize))
        {
            using var group = writer.CreateRowGroup();
            foreach (var field in schema.Fields)
                await Write(group, field, [.. some.Select(row => new Entry(row, 0, 0).Inside(row.Value(field.Name)))], 0);
        }
    }

    private static Field FieldOf(string name, IEnumerable<JsonElement?> all, bool hasDates = false)
    {
        var values = all.OfType<JsonElement>().ToList();
        bool Are(Predicate<JsonElement> kind) => values.Count > 0 && values.TrueForAll(kind);
        if (Are(value => value.ValueKind == JsonValueKind.Array))
            return new ListField(name, FieldOf(ListField.ElementName, values.SelectMany(Items)));
        var keys = values.SelectMany(value => value.Columns()).Distinct().ToList();
        if (keys.Count > 0 && Are(value => value.ValueKind == JsonValueKind.Object))
            return new StructField(name, [.. keys.Select(key => FieldOf(key, values.Select(value => value.Value(key))))]);
        if (Are(value => value.ValueKind is JsonValueKind.True or JsonValueKind.False))
            return new DataField<bool?>(name);
        if (Are(value => value.ValueKind == JsonValueKind.Number && value.TryGetInt64(out _)))
            return new DataField<long?>(name);
        if (Are(CellTexts.IsDouble))
            return new DataField<double?>(name);
        if (!hasDates || !Are(value => CellTexts.DateOf($"{value}") is not null))
            return new DataField<string>(name);
        var format = Are(value => !$"{value}".Contains('T')) ? DateTimeFormat.Date : DateTimeFormat.Timestamp;
        var isUtc = Are(value => $"{value}".EndsWith('Z'));
        return new DateTimeDataField(name, format, isUtc, DateTimeTimeUnit.Micros, isNullable: true);
    }

    private static async Task Write(ParquetRowGroupWriter group, Field field, List<Entry> entries, int lists)
    {
        if (field is ListField list)
            await Write(group, list.Item, [.. entries.SelectMany(entry => entry.Elements(lists + 1))], lists + 1);
        foreach (var inner in (field as StructField)?.Fields ?? [])
            await Write(group, inner, entries.ConvertAll(entry => entry.Inside(entry.Value?.Value(inner.Name))), lists);
        await (field switch
        {
            DataField<bool?> => Column(value => value.GetBoolean()),
            DataField<long?> => Column(value => value.GetInt64()),
            DataField<double?> => Column(value => value.GetDouble()),
            DataField<string> => Column(value => CellTexts.Of(value).AsMemory()),
            DateTimeDataField => Column(value => CellTexts.DateOf($"{value}")!.Value),
            _ => Task.CompletedTask,
        });

        Task Column<T>(Func<JsonElement, T> typed)
            where T : struct => group.WriteAllPartsAsync<T>((DataField)field,
            entries.Select(entry => entry.Value).OfType<JsonElement>().Select(typed).ToArray(),
            entries.Select(entry => entry.Definition).ToArray(),
            lists == 0 ? default(ReadOnlyMemory<int>?) : entries.Select(entry => entry.Repetition).ToArray(), default);
    }

    private static IEnumerable<JsonElement?> Items(JsonElement list) =>
        list.EnumerateArray().Select(item => item.ValueKind == JsonValueKind.Null ? (JsonElement?)null : item);

    /// <summary>A value with its definition and repetition levels. Every field is optional.</summary>
    private readonly record struct Entry(JsonElement? Value, int Definition, int Repetition)
    {
        public Entry Inside(JsonElement? value) => new(value, Definition + (value is null ? 0 : 1), Repetition);

        public IEnumerable<Entry> Elements(int level)
        {
            var first = this with { Definition = Definition + 1 };
            var later = first with { Repetition = level };
            return (Value is { } list ? Items(list) : []).Select((item, i) => (i == 0 ? first : later).Inside(item))
                .DefaultIfEmpty(Inside(null));
        }
    }
}
