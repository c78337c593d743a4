using SelfJudge.Hosting.Aligning;
using SelfJudge.Preferences.Data.Tasks;

namespace SelfJudge.Client.Tests.Align;

public sealed class TaskColumnsTests : IDisposable
{
    private readonly PlanFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("", true)]
    [InlineData("\n# checked, in May", false)]
    [InlineData("\ntext,a,b", false)]
    public void A_plan_has_the_rows_of_its_run_and_reads_a_plain_sheet_once(string oddLine, bool isPlain)
    {
        var file = _folder.Write("a.csv", $"text,a,b{oddLine}", 12, n => $"Text {n},x {n},y");
        var columns = new TaskColumns(PlanFolder.Llama with { Fill = "text" }, [file]);
        var task = columns.Choose(new(7)).Task;
        if (isPlain)
            File.Delete(file);

        var rows = TaskRows.Read(task, new() { Pairs = file }, columns.Sheets);

        Assert.Equal(Enumerable.Range(0, 12).Select(n => $"Text {n}"), rows.OfExamples.Select(row => row.Given));
        Assert.Equal(isPlain ? 0 : 1, rows.Report.Skipped.Count);
    }

    [Fact]
    public void The_work_grows_with_the_cells()
    {
        var narrow = BytesToRead(rows: 600, width: 20);
        Assert.InRange(BytesToRead(rows: 20, width: 600), 0, 1.5 * narrow);
    }

    // Unlike time, allocations do not depend on the machine.
    private long BytesToRead(int rows, int width)
    {
        var header = string.Concat(Enumerable.Range(0, width).Select(n => $",c{n}"));
        var cells = string.Concat(Enumerable.Repeat(",7", width));
        var file = _folder.Write("a.csv", $"text{header}", rows, n => $"Text {n}{cells}");
        var before = GC.GetAllocatedBytesForCurrentThread();
        var task = new TaskColumns(PlanFolder.Llama with { Fill = "text" }, [file]).Choose(new(7)).Task;
        Assert.Equal(rows, TaskRows.Read(task, new() { Pairs = file }).OfExamples.Count);
        return GC.GetAllocatedBytesForCurrentThread() - before;
    }
}
