using SelfJudge.Runs.Graders;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Runs.Tests.Graders;

public sealed class AppendedRowsTests : IDisposable
{
    private const string Whole = """{"key":"é \"a\"","scores":[1.5,null]}""";

    private readonly TemporaryFolder _folder = new();

    private string RowsFile => Path.Combine(_folder.Path, "rows.jsonl");

    private AppendedRows<Row> Rows => new(RowsFile);

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void A_row_that_a_crash_cut_anywhere_is_passed_over_and_later_ones_are_read()
    {
        var bytes = System.Text.Encoding.UTF8.GetBytes(Whole);
        for (var length = 0; length < bytes.Length; length++)
        {
            File.WriteAllBytes(RowsFile, [.. bytes, (byte)'\n', .. bytes[..length], .. new byte[length % 2]]);
            Rows.Append(new Row("b", []));
            Assert.Equal(["é \"a\"", "b"], Rows.Read().Select(row => row.Key));
        }
    }

    [Theory]
    [InlineData("""{"key":"a"}""")]
    [InlineData("""{"key":"a","scores":[1,,2]}""")]
    [InlineData("key,scores")]
    public void Other_damage_is_named_by_its_line(string line)
    {
        File.WriteAllLines(RowsFile, [Whole, line, Whole]);
        Assert.Contains("rows.jsonl, line 2", Assert.Throws<InvalidDataException>(() => Rows.Read().ToList()).Message);
    }

    private sealed record Row(string Key, double?[] Scores);
}
