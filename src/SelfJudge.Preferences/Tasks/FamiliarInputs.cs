using SelfJudge.Preferences.Faithfulness;
using SelfJudge.Preferences.Records;

namespace SelfJudge.Preferences.Tasks;

/// <summary>
/// The words of the examples' inputs. A model may be very sure of its answer to an input without them.
/// </summary>
/// <param name="MostNew">The highest share of other words that is still usual.</param>
internal sealed record FamiliarInputs(HashSet<string> Stems, double MostNew)
{
    private const int MostExamples = 2000;

    // Later rows bring new names, even if the examples repeat theirs.
    private const double AlwaysAllowed = 0.6, UsualShare = 0.98;

    public static FamiliarInputs Fit(IEnumerable<string> inputs, RecordFormat format)
    {
        var examples = inputs.Distinct().TakeLast(MostExamples).Select(format.Read).Select(StemsOf).ToList();
        var counts = examples.SelectMany(stems => stems).CountBy(stem => stem).ToDictionary();
        // Each example is measured against all the others.
        var shares = examples.Select(stems => Share(stems, stem => counts[stem] == 1)).Order();
        var usual = shares.ElementAtOrDefault((int)(UsualShare * examples.Count));
        return new([.. counts.Keys], Math.Max(AlwaysAllowed, usual));
    }

    public bool IsUnlike(List<Cell> cells)
    {
        // In a short record, two new names are most of the words.
        var known = cells.Count(cell => cell.Value.Any(char.IsLetter) && Stems.IsSupersetOf(StemsOf(cell)));
        return 3 * known < cells.Count && Share(StemsOf(cells), stem => !Stems.Contains(stem)) > MostNew;
    }

    // By letters, because any text has the short words of its language.
    private static double Share(HashSet<string> stems, Func<string, bool> isNew) =>
        stems.Where(isNew).Sum(stem => stem.Length) / Math.Max(1.0, stems.Sum(stem => stem.Length));

    private static HashSet<string> StemsOf(List<Cell> cells) => [.. cells.SelectMany(StemsOf)];

    private static IEnumerable<string> StemsOf(Cell cell) =>
        Word.Split(cell.Value).Select(word => char.IsDigit(word.Stem[0]) ? "0" : word.Stem);
}
