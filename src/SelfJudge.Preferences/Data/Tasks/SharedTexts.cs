using SelfJudge.Preferences.Tasks;

namespace SelfJudge.Preferences.Data.Tasks;

/// <summary>Long answers that several rows have.</summary>
internal static class SharedTexts
{
    private const int ManyTexts = 10;

    /// <summary>
    /// The rows of each text, where many rows are sizes of one product. None for stock replies, which are few or
    /// answer unlike rows.
    /// </summary>
    public static List<List<SurveyedRow>> OfProducts(List<SurveyedRow> rows, List<string> columns)
    {
        var texts = rows.Where(row => row.IsFilled).GroupBy(row => row.Text, (_, same) => same.ToList()).ToList();
        var sample = texts.Sample();
        var shared = sample.FindAll(same => same.Count > 1 && AnswerShapes.IsLong(same[0].Text));
        if (4 * shared.Count < sample.Count)
            return [];
        var varying = columns.FindAll(column => sample.Exists(same => same[0][column] != sample[0][0][column]));
        var describe = shared.Share(same => varying.Count(same[0].Quotes) > 1) >= 0.5;
        return describe || texts.Count >= ManyTexts && shared.Share(AreAlike) >= 0.5 ? shared : [];

        bool AreAlike(List<SurveyedRow> same) => varying
            .SelectMany(same[0].StemsOf, (column, stem) => same.Take(5).All(row => row.StemsOf(column).Contains(stem)))
            .Share(isShared => isShared) >= 0.5;
    }

    /// <summary>Keeps the first example of each long text, so that no text is both learned and held out.</summary>
    /// <param name="earlier">The examples of a continued run, which come first.</param>
    public static List<TaskExample> Once(List<TaskExample> examples, List<TaskExample> earlier)
    {
        var owners = earlier.ToLookup(example => example.Answer);
        HashSet<string> seen = [];
        return examples.FindAll(example =>
            IsFirst(example) || example.Author != Authorship.Written || !AnswerShapes.IsLong(example.Answer));

        bool IsFirst(TaskExample example) =>
            (!owners.Contains(example.Answer) || owners[example.Answer].Any(owner => owner.Key == example.Key))
            && seen.Add(example.Answer);
    }
}
