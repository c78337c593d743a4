using System.Text.RegularExpressions;
using SelfJudge.Preferences.Faithfulness;
using SelfJudge.Preferences.Tasks;

namespace SelfJudge.Preferences.Data.Tasks;

/// <summary>What stands in a cell only until its text is written. Case, punctuation and tags do not count.</summary>
internal sealed partial class Placeholders(IEnumerable<string> texts)
{
    private const string Filler = "lorem ipsum";
    private const int Longest = 40, MostWords = 4, FewestRepeats = 5;

    private readonly HashSet<string> _keys = [.. texts.Select(KeyOf)];

    /// <summary>The placeholders among a sheet's answers.</summary>
    public static List<string> Find(List<SurveyedRow> rows, List<string> columns)
    {
        var filled = rows.FindAll(row => row.IsFilled);
        var answers = filled.GroupBy(row => KeyOf(row.Text)).ToList();
        var written = answers.Where(same => !IsMarker(same.Key) && !IsStub(same)).Select(same => same.First()).ToList();
        // Among labels and values, "n/a" is an answer. So is a short stock reply, unless texts describe their rows.
        var areTexts = written.Count > answers.Count / 2
            && AnswerShapes.KindOf(written.Sample().ConvertAll(row => row.Text)) == AnswerKind.Text;
        var describe = areTexts && columns.Count > 1
            && written.Sample().Share(row => row.TextStems.Count > MostWords + 1 && columns.Exists(row.Quotes)) >= 0.5;
        return [.. from same in answers
                   where same.Key is Filler or "tbd" || areTexts && IsMarker(same.Key) || describe && IsStub(same)
                   select same.Key == Filler ? Filler : same.First().Text];

        bool IsStub(IGrouping<string, SurveyedRow> same) => same.Count() >= Math.Max(FewestRepeats, 0.1 * filled.Count)
            && same.First().TextStems.Count <= MostWords && same.Share(row => columns.Exists(row.Quotes)) < 0.5;
    }

    public bool Has(string cell) => _keys.Count > 0 && cell != "" && _keys.Contains(KeyOf(cell));

    private static bool IsMarker(string key) => key == Filler || Marker().IsMatch(key);

    // A tag with an attribute may be a picture.
    private static string KeyOf(string text) => OpensWithFiller().IsMatch(text) ? Filler
        : text.Length > Longest || text.Contains('=') ? text
        : string.Join(' ', Token.Split(text).Where(token => !token.IsMark).Select(token => token.Key));

    [GeneratedRegex($@"\A(?>(<[^<>]*>|\W)*){Filler}", RegexOptions.IgnoreCase)]
    private static partial Regex OpensWithFiller();

    [GeneratedRegex(@"\A(|t ?b ?[acd]|to ?do|n a|null|xx+|placeholder|(\w+ )?(coming soon|goes here))\z")]
    private static partial Regex Marker();
}
