using CsCheck;
using SelfJudge.Preferences.Records;

namespace SelfJudge.Preferences.Tests.Tasks;

public sealed class RecordFormatTests
{
    private static readonly string[] Pieces = ["a", "b", ": ", "; ", ":", "\n", "{", "}", "\"", "é", "; a: "];

    private static readonly Gen<string> Text =
        Gen.Int[0, Pieces.Length - 1].Array[1, 4].Select(places => string.Concat(places.Select(i => Pieces[i])));

    [Fact]
    public void Any_header_and_value_survive()
    {
        var rows = Gen.Select(Text, Text, Gen.Bool).List[1, 5];
        var random = new PCG(1, 1);
        for (var i = 0; i < 5000; i++)
        {
            var row = rows.Generate(random, null, out _).DistinctBy(cell => cell.Item1).ToList();
            var format = new RecordFormat([.. row.Select(cell => cell.Item1), "other"]);
            List<Cell> cells = [.. row.Where(cell => cell.Item3).Select(cell => new Cell(cell.Item1, cell.Item2))];
            Assert.Equal(cells, format.Read(format.Write(cells)));
        }
    }

    [Theory]
    [InlineData("red; width: 3", "Meta: light: yes; note: red; width: 3")]
    [InlineData("red; size: 3", """{"Meta: light":"yes","note":"red; size: 3"}""")]
    public void Only_a_row_that_would_be_misread_is_written_as_JSON(string note, string record) => Assert.Equal(record,
        new RecordFormat(["Meta: light", "note", "size"]).Write([new("Meta: light", "yes"), new("note", note)]));

    [Fact]
    public void Free_text_is_one_cell_without_a_name() =>
        Assert.Equal([new("", "Where is it?")], new RecordFormat(["name", "size"]).Read("Where is it?"));
}
