using System.IO.Hashing;
using System.Runtime.InteropServices;
using System.Text.Json;

namespace SelfJudge.Preferences.Data;

/// <summary>Rows that make pairs only together, such as ratings of one response each, until all are read. They wait in a temporary
/// file.</summary>
internal sealed class GatheredRows
{
    private readonly SpilledList<SourceRow> _rows = new(
        (writer, row) =>
        {
            writer.Write(row.File);
            writer.Write(row.Number);
            writer.Write(row.Value!.Value.GetRawText());
            writer.Write(row.CleanNumber);
        },
        reader =>
        {
            var (file, number) = (reader.ReadString(), reader.ReadInt64());
            using var json = JsonDocument.Parse(reader.ReadString());
            return new SourceRow(file, number, json.RootElement.Clone(), null) { CleanNumber = reader.ReadInt64() };
        });

    private readonly OrderedDictionary<(RowLayout Layout, UInt128 Key), List<int>> _places = [];

    /// <param name="system">Rows under different system messages have different prompts.</param>
    public void Add(RowLayout layout, SourceRow row, string system)
    {
        var common = layout.GroupOf?.Invoke(row.Value!.Value) ?? row.Value!.Value.Value(layout.Together!)!.Value.GetRawText();
        var key = XxHash128.HashToUInt128(MemoryMarshal.AsBytes($"{system}\0{common}".AsSpan()));
        if (!_places.TryGetValue((layout, key), out var places))
            _places.Add((layout, key), places = []);
        places.Add(_rows.Count);
        _rows.Add(row);
    }

    /// <summary>The groups with the layouts to read them by. Labels that make no pair mark single answers.</summary>
    public IEnumerable<(RowLayout Layout, IReadOnlyList<SourceRow> Rows)> GroupsFor(RowLayouts layouts)
    {
        var hasNoPair = layouts is { TakesPrompts: false, Rules.NormalizesRows: true } && Groups().All(group =>
            JudgedAnswers.IsKtoWithoutPair(group.Layout, group.Rows.Select(row => row.Value!.Value)));
        return hasNoPair ? Groups().Select(group => (JudgedAnswers.KtoAnswers, group.Rows)) : Groups();
    }

    /// <summary>What belongs together, in the order in which the first of each was read.</summary>
    public IEnumerable<(RowLayout Layout, IReadOnlyList<SourceRow> Rows)> Groups() =>
        _places.Select(p => (p.Key.Layout, (IReadOnlyList<SourceRow>)[.. p.Value.Select(i => _rows[i])]));
}
