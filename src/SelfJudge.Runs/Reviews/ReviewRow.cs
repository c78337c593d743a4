using System.IO.Hashing;
using System.Text;
using SelfJudge.Preferences.Records;
using SelfJudge.Preferences.Tasks;

namespace SelfJudge.Runs.Reviews;

/// <summary>An answer as a reviewer sees it. Rows with the same prompt and answer are reviewed together.</summary>
/// <param name="Review">Null for a person's text.</param>
/// <param name="Others">Answers that it has beaten.</param>
internal sealed record ReviewRow(string Key, string Input, List<Cell> Cells, string Answer, Review? Review,
    string[] Others)
{
    private const int MostOthers = 5;

    public static string KeyOf(IEnumerable<string> turns, string answer) =>
        $"{XxHash128.HashToUInt128(Encoding.UTF8.GetBytes(string.Join('\0', [.. turns, answer.Trim()]))):x}";

    public static ReviewRow OfPerson(TaskCard card, IEnumerable<string> turns, string text) =>
        new(KeyOf(turns, text), turns.Last(), card.Task.Format.Read(turns.Last()), text.Trim(), null, []);

    public static ReviewRow Of(TaskCard card, IEnumerable<string> turns, TaskAnswer answer,
        IEnumerable<string> samples) => OfPerson(card, turns, answer.Text) with
        {
            Review = Review.Of(card, answer),
            Others = [.. samples.Select(text => text.Trim()).Except([answer.Text.Trim(), ""]).Take(MostOthers)],
        };

    /// <summary>The answer in pieces, of which some are the judge's suspects.</summary>
    public IEnumerable<(string Text, bool IsSuspect)> Pieces()
    {
        var isSuspect = new bool[Answer.Length];
        foreach (var words in Review?.Suspects ?? [])
            if (PlaceOf(words) is >= 0 and var at)
                Array.Fill(isSuspect, true, at, words.Length);
        for (int start = 0, end; start < Answer.Length; start = end)
        {
            end = Array.IndexOf(isSuspect, !isSuspect[start], start) is >= 0 and var next ? next : Answer.Length;
            yield return (Answer[start..end], isSuspect[start]);
        }
    }

    // "in" should not mark the middle of "pink".
    private int PlaceOf(string words) => Enumerable.Range(0, Answer.Length)
        .Where(at => Answer.AsSpan(at).StartsWith(words, StringComparison.OrdinalIgnoreCase))
        .OrderBy(at => IsLetter(at - 1) || IsLetter(at + words.Length)).FirstOrDefault(-1);

    private bool IsLetter(int at) => char.IsLetter(Answer.ElementAtOrDefault(at));
}
