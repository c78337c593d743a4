using SelfJudge.Runs.Logs;

namespace SelfJudge.Runs.Tests.Logs;

public sealed class LogSearchTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(60)]
    public void Bisection_finds_what_a_scan_finds(int count)
    {
        var random = new Random(count);
        var rows = Enumerable.Range(0, count).Select(i => new Row(2 * i, new('é', 1 << random.Next(15)))).ToList();
        var path = Path.GetTempFileName();
        JsonLines.Write(path, rows, JsonLines.Json);
        File.AppendAllText(path, "{\"key\": 9");
        var keys = Enumerable.Range(-1, 2 * count + 3).ToList();
        var found = keys.ConvertAll(key => JsonLines.Search<Row>(path, JsonLines.Json, row => row.Key.CompareTo(key)));
        File.Delete(path);
        Assert.Equal(keys.Select(key => rows.Find(row => row.Key == key)), found);
    }

    private sealed record Row(int Key, string Text);
}
