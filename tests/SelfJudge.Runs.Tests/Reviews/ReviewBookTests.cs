using SelfJudge.Runs.Reviews;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Runs.Tests.Reviews;

public sealed class ReviewBookTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    private ReviewBook Book => new(new FolderReviewStore(new(_folder.In("run")), TimeProvider.System));

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Rows_come_once_and_by_their_doubt()
    {
        var contents = await Book.Write(AsyncEnumerable.Range(0, 120).Select(n => Row(n % 60)), false);

        Assert.Equal((60, 10, 3), (contents.Rows, contents.ToCheck, contents.Pages));
        Assert.Equal(Enumerable.Range(10, 25).Reverse(), (await Book.Page(1)).Select(one => one.Row.Review!.Doubt));
    }

    [Fact]
    public async Task Of_simultaneous_edits_each_row_takes_one_and_all_are_told_which()
    {
        await Book.Write(AsyncEnumerable.Range(0, 3).Select(Row), false);

        var standing = await Task.WhenAll(Enumerable.Range(0, 12)
            .Select(n => Task.Run(() => Book.Save(0, new($"{n % 3}", 1, $"text {n}", "")))));

        Assert.Equal(standing.Distinct().ToDictionary(edit => edit.Key, edit => edit.Text), await Book.Decisions());
        await Book.Save(0, new("1", 2, null, ""));
        Assert.Null((await Book.Decisions())["1"]);
    }

    [Fact]
    public void A_suspect_word_is_not_marked_inside_another()
    {
        var row = Row(0) with { Answer = "pink in May", Review = new(70, "", []) { Suspects = ["in"] } };
        Assert.Equal([("pink ", false), ("in", true), (" May", false)], row.Pieces());
    }

    private static ReviewRow Row(int doubt) => new($"{doubt}", "", [], "", new(doubt, doubt < 50 ? null : "?", []), []);
}
