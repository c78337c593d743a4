using System.Text.Json;

namespace SelfJudge.Preferences.Data;

/// <summary>A published layout of preference data.</summary>
/// <param name="Name">What messages and the documentation call it.</param>
/// <param name="Columns">What every row of it has; by these it is recognised.</param>
/// <param name="Rule">How a pair comes of a row, for the documentation.</param>
/// <param name="Read">The comparisons that a row holds, or rows that belong together.</param>
internal sealed record RowLayout(string Name, IReadOnlyList<string> Columns, string Rule,
    Func<IReadOnlyList<JsonElement>, IEnumerable<RowComparison>> Read)
{
    /// <summary>A layout of which every row holds one comparison.</summary>
    public RowLayout(string name, IReadOnlyList<string> columns, string rule, Func<JsonElement, RowComparison> read)
        : this(name, columns, rule, rows => [read(rows[0])])
    {
    }

    /// <summary>Other keys that are read, in rows and in what is in them.</summary>
    public IReadOnlyList<string> Keys { get; init; } = [];

    /// <summary>The column whose value the rows have in common that make pairs only together; null where each stands for itself.</summary>
    public string? Together { get; init; }

    /// <summary>What such rows have in common, where that is not all of the column's value.</summary>
    public Func<JsonElement, string>? GroupOf { get; init; }
}
