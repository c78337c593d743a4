using System.Text.Json;
using System.Text.Unicode;
using Parquet.Data;
using Parquet.Schema;

namespace SelfJudge.Preferences.Data;

/// <summary>A column, and where in a row group it is read.</summary>
internal sealed class ParquetColumn(IReadOnlyList<string> path, int definition, int repetition)
{
    private int[] _definitions = [], _repetitions = [];
    private Action<Utf8JsonWriter, int> _write = (_, _) => { };
    private int _at, _value, _count;

    public IReadOnlyList<string> Path { get; } = path;
    public int Definition { get; } = definition;
    public int Repetition { get; } = repetition;
    public DataField? Field { get; set; }

    /// <summary>Whether dates become texts. Otherwise they are null.</summary>
    public bool ReadsDates { get; set; }

    /// <summary>The definition level of the next entry.</summary>
    public int LevelHere => _at >= _count ? throw new InvalidDataException($"column {this} has fewer values than its rows")
        : Definition == 0 ? 0 : _definitions[_at];

    /// <summary>Whether the next entry goes on with a list of this repetition level.</summary>
    public bool Repeats(int level) => _at < _count && Repetition > 0 && _repetitions[_at] == level;

    public void Take(RawColumnData data)
    {
        (_at, _value) = (0, 0);
        _definitions = Definition > 0 ? data.DefinitionLevels.ToArray() : [];
        _repetitions = Repetition > 0 ? data.RepetitionLevels.ToArray() : [];
        (_count, _write) = data switch
        {
            RawColumnData<ReadOnlyMemory<char>> d => (d.Values.Length, (w, i) => w.WriteStringValue(d.Values[i].Span)),
            RawColumnData<ReadOnlyMemory<byte>> d => (d.Values.Length, (w, i) => Text(w, d.Values[i].Span)),
            RawColumnData<int> d => (d.Values.Length, (w, i) => w.WriteNumberValue(d.Values[i])),
            RawColumnData<long> d => (d.Values.Length, (w, i) => w.WriteNumberValue(d.Values[i])),
            RawColumnData<sbyte> d => (d.Values.Length, (w, i) => w.WriteNumberValue(d.Values[i])),
            RawColumnData<byte> d => (d.Values.Length, (w, i) => w.WriteNumberValue(d.Values[i])),
            RawColumnData<short> d => (d.Values.Length, (w, i) => w.WriteNumberValue(d.Values[i])),
            RawColumnData<ushort> d => (d.Values.Length, (w, i) => w.WriteNumberValue(d.Values[i])),
            RawColumnData<uint> d => (d.Values.Length, (w, i) => w.WriteNumberValue(d.Values[i])),
            RawColumnData<ulong> d => (d.Values.Length, (w, i) => w.WriteNumberValue(d.Values[i])),
            RawColumnData<decimal> d => (d.Values.Length, (w, i) => w.WriteNumberValue(d.Values[i])),
            RawColumnData<float> d => (d.Values.Length, (w, i) => Number(w, d.Values[i])),
            RawColumnData<bool> d => (d.Values.Length, (w, i) => w.WriteBooleanValue(d.Values[i])),
            RawColumnData<double> d => (d.Values.Length, (w, i) => Number(w, d.Values[i])),
            RawColumnData<DateTime> d when ReadsDates => (d.Values.Length, (w, i) => Date(w, d.Values[i])),
            // nothing that a row is read by
            _ => (Definition > 0 ? _definitions.Length : int.MaxValue, (Action<Utf8JsonWriter, int>)((w, _) => w.WriteNullValue())),
        };
    }

    public void Write(Utf8JsonWriter writer)
    {
        if (LevelHere < Definition)
            throw new InvalidDataException($"column {this} lacks a value");
        _write(writer, _value++);
        _at++;
    }

    public void Pass() => _at++;

    public override string ToString() => string.Join('.', Path);

    private void Date(Utf8JsonWriter writer, DateTime value)
    {
        var isUtc = Field!.SchemaElement!.LogicalType?.TIMESTAMP?.IsAdjustedToUTC == true;
        var kind = isUtc ? DateTimeKind.Utc : DateTimeKind.Unspecified;
        writer.WriteStringValue(CellTexts.Of(DateTime.SpecifyKind(value, kind)));
    }

    private static void Number(Utf8JsonWriter writer, double value)
    {
        if (double.IsFinite(value))
            writer.WriteRawValue(ColumnTypes.Real(value));
        else
            writer.WriteNullValue();
    }

    // Some writers do not say of a text that it is one.
    private static void Text(Utf8JsonWriter writer, ReadOnlySpan<byte> value)
    {
        if (Utf8.IsValid(value))
            writer.WriteStringValue(value);
        else
            writer.WriteNullValue();
    }
}
