using ClosedXML.Excel;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Data.Tasks;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Preferences.Tests.Data;

/// <summary>What of a sheet is data. ClosedXML writes the workbooks.</summary>
public sealed class SheetStructureTests : IDisposable
{
    private const string Labels = "Colour,Sort of wood,Item type,Description\n", Keys = "colour,wood,kind,text\n";

    private readonly TemporaryFolder _folder = new();
    private readonly DataReport _report = new();
    private readonly XLWorkbook _book = new();
    private readonly IXLWorksheet _sheet;

    public SheetStructureTests()
    {
        _sheet = _book.AddWorksheet();
        _sheet.FirstCell().InsertData(new object[][] { ["house", "hours"], ["North", 1], ["South", 2] });
    }

    public void Dispose()
    {
        _book.Dispose();
        _folder.Dispose();
    }

    [Theory, InlineData(true), InlineData(false)]
    public void Totals_and_remarks_are_no_data(bool isTable)
    {
        if (isTable)
            _sheet.Range("A1:B3").CreateTable().SetShowTotalsRow().Field(0).TotalsRowLabel = "Total";
        else
            _sheet.Cell("A4").SetValue("Total").CellRight().FormulaA1 = "SUM(B2:B3)";
        _sheet.Cells("D2,D7").Value = "ask Ann";

        Assert.Equal("North,1|South,2", Rows());
        Assert.Equal("a row of totals", _report.Skipped.Keys.Single());
    }

    [Fact]
    public void What_was_typed_next_to_a_table_is_read_but_not_a_list_or_a_footnote()
    {
        _sheet.Range("A1:B3").CreateTable();
        _sheet.Cell("C1").InsertData(new object[][] { ["by", "", "hours", "answer_hash"], ["Ann", "", 8, "h1"] });
        _sheet.Cell("A4").Value = "East";
        _sheet.Cell("A6").Value = "As of May";

        Assert.Equal("North,1,Ann,h1|South,2,,|East,,,", Rows());
    }

    [Fact]
    public void Hidden_rows_are_read_and_named()
    {
        _sheet.Row(3).Hide();

        Assert.Equal("North,1|South,2", Rows());
        Assert.EndsWith("hidden rows are read too: 1 from row 3 on", Assert.Single(_report.Notes));
    }

    [Theory]
    [InlineData(6, "hours", "North||Total")]
    [InlineData(7, "hours", "North|North")]
    [InlineData(6, null, "North||Total")]
    [InlineData(7, null, "North|North")]
    public void Merged_cells_and_totals_go_by_the_runs_revision(int revision, string? fill, string records)
    {
        _sheet.Range("A2:A3").Merge();
        _sheet.Cell("A4").SetValue("Total").CellRight().FormulaA1 = "SUBTOTAL(9,B2:B3)";
        var recipe = new Recipe
        {
            Name = "a",
            Revision = revision,
            Task = new() { Fill = fill, From = ["house"] },
            Data = new() { Pairs = Saved(), Columns = ColumnPaths.Parse("prompt=house,chosen=hours") },
        };

        Assert.Equal(records.Split('|'), new ExampleData(recipe).Rows.Select(row => row.Prompt[0].Content));
    }

    [Theory]
    [InlineData("Version=3,Keep these rows,,\n" + Labels + Keys, "text", 12)]
    [InlineData(Labels + Keys, "text,colour", 12)]
    [InlineData(Labels + Keys, "Description", 12)]
    [InlineData(Keys + Labels, "text", 12)]
    [InlineData(Keys + "blue,ash,lamp,Nice\n", "text", 13)]
    [InlineData(Keys + "blue,ash,tray,This blue tray is made of ash.\n", "text", 13)]
    [InlineData("x,x,x.1,text\nx,x,x.1,text\n", "text", 12)]
    public void A_header_may_have_several_rows_or_repeat_a_name(string top, string known, int count)
    {
        var rows = SheetRows.Whole(Products(top), _report, known.Split(',')).ToList();

        Assert.Equal((count, 4), (rows.Count, SheetRows.ColumnsOf(rows).Count));
        Assert.Equal("Lamp 11", rows[^1].Value!.Value.Text(known.Split(',')[0]));
    }

    [Theory]
    [InlineData("colour,wood,text,text\n", "text", "two columns are named \"text\"")]
    [InlineData(Keys, "oak", "this row looks like the header")]
    public void A_column_to_fill_must_be_certain(string top, string fill, string message) => Assert.Contains(message,
        Assert.Throws<DataException>(() => SheetRows.Whole(Products(top), _report, fill).ToList()).Message);

    private string Products(string top)
    {
        var rows = Enumerable.Range(0, 12).Select(n => $"red,oak,lamp,Lamp {n}\n");
        File.WriteAllText(_folder.In("a.csv"), top + string.Concat(rows));
        return _folder.In("a.csv");
    }

    private string Saved()
    {
        _book.SaveAs(_folder.In("a.xlsx"));
        return _folder.In("a.xlsx");
    }

    private string Rows() => string.Join('|', SheetRows.Whole(Saved(), _report, "hours")
        .Select(row => string.Join(',', row.Value!.Value.EnumerateObject().Select(cell => cell.Value))));
}
