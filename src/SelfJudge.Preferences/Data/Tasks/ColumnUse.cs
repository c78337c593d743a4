using MathNet.Numerics.Distributions;
using SelfJudge.Preferences.Faithfulness;

namespace SelfJudge.Preferences.Data.Tasks;

/// <summary>Measures what some texts take from each column. It is far quicker than fitting a judge.</summary>
internal sealed class ColumnUse(List<SurveyedRow> examples)
{
    private const int FewestCells = 5, ShortestExcerpt = 8;
    private const double AboveChance = 0.1, Chance = 1e-4, Precision = 0.75;

    private Dictionary<string, int> TextsWith =>
        field ??= examples.SelectMany(row => row.TextStems).CountBy(stem => stem).ToDictionary();

    /// <summary>Whether many texts have a column's cell as it stands.</summary>
    public bool IsQuoted(string column) => With(column).Share(row => row.Quotes(column)) >= 0.3;

    /// <summary>Whether many texts have most words of a column's cell, or name the column of a yes or a no.</summary>
    public bool IsStated(string column)
    {
        var names = Token.OfHeader(column).FindAll(word => word.Key.Length > ColumnWords.ShortestRoot);
        return With(column).Share(row => row.StemsOf(column).Share(row.TextStems.Contains) >= 0.5
            || ColumnWords.UsualTruth(row[column]) is not null
            && names.Share(name => row.TextStems.Contains(name.Stem)) >= 0.5) >= 0.3;
    }

    /// <summary>Whether texts share more words with their own cell than with that of another row.</summary>
    public bool IsEchoed(string column)
    {
        var rows = With(column);
        return Gain((cell, text) => cell.Share(text.Contains)) >= AboveChance
            || Gain((cell, text) => text.Share(cell.Contains)) >= AboveChance;

        double Gain(Func<HashSet<string>, HashSet<string>, double> overlap) => rows
            .Select((row, at) => overlap(row.StemsOf(column), row.TextStems)
                - overlap(row.StemsOf(column), rows[(at + rows.Count / 2) % rows.Count].TextStems))
            .DefaultIfEmpty().Average();
    }

    /// <summary>Whether enough examples have a column to show that their texts take nothing from it.</summary>
    public bool IsUnused(string column) =>
        With(column).Count >= FewestCells && !IsStated(column) && !IsEchoed(column) && !IsParaphrased(column);

    /// <summary>Whether a column's cells are the texts, or long pieces of them.</summary>
    /// <param name="anywhere">Whether a piece need not be the opening. A text may rightly quote a long cell.</param>
    public bool IsExcerpt(string column, bool anywhere) => With(column).Share(row =>
    {
        if (row.StemsOf(column).Count < Math.Min(ShortestExcerpt, row.TextStems.Count))
            return false;
        // The last word may be cut.
        string[] piece = [.. SurveyedRow.StemsIn(row[column]).SkipLast(1)];
        var at = SurveyedRow.StemsIn(row.Text).ToArray().AsSpan().IndexOf(piece);
        return at == 0 || anywhere && at > 0;
    }) >= 0.8;

    /// <summary>
    /// Whether a column has the texts' wording, while others have their facts. A draft that is to be polished has both.
    /// </summary>
    public bool IsTemplate(string column, List<string> columns) => With(column).Share(row =>
    {
        var cell = row.StemsOf(column);
        if (row.TextStems.Share(cell.Contains) < 0.4)
            return false;
        var isFact = row.TextStems
            .ToLookup(stem => columns.Exists(other => other != column && row.StemsOf(other).Contains(stem)));
        return isFact[false].Share(cell.Contains) >= 0.7 && isFact[true].Share(stem => !cell.Contains(stem)) > 0.5;
    }) >= 0.5;

    private List<SurveyedRow> With(string column) => examples.FindAll(row => row[column] != "");

    // As where texts say "golf ball" for 1.75.
    private bool IsParaphrased(string column)
    {
        var rows = With(column);
        return 5 * rows.GroupBy(row => row[column]).Sum(same => TextsWithOwnWord([.. same])) >= rows.Count;
    }

    private int TextsWithOwnWord(List<SurveyedRow> same) =>
        (from stem in same.SelectMany(row => row.TextStems).CountBy(stem => stem)
         where stem.Value >= Math.Max(3, Precision * TextsWith[stem.Key])
         where Hypergeometric.PMF(examples.Count, same.Count, TextsWith[stem.Key], stem.Value) < Chance
         select stem.Value).DefaultIfEmpty().Max();
}
