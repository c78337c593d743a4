using ClosedXML.Excel;
using DocumentFormat.OpenXml.Packaging;
using DocumentFormat.OpenXml.Spreadsheet;
using SelfJudge.Answering.Answers;
using SelfJudge.Preferences.Data;

namespace SelfJudge.Answering.Tests.Answers;

// What the owner does with the results: sorting, editing, printing and adding up.
public sealed partial class UsersWorkbookTests
{
    private readonly List<string> _notes = [];

    [Theory]
    [InlineData("J4", "B3:I8", "E3", 0)]
    [InlineData("F4", "B3:D8", "G3", 1)]
    public async Task New_columns_join_the_table_unless_a_remark_is_in_the_way(
        string remark, string table, string first, int warnings)
    {
        _sheet.Cell(remark).Value = "ask Ann";

        var sheet = await Result();

        Assert.Equal(table, $"{sheet.Tables.Single().RangeAddress}");
        Assert.Equal(("doubt", "ask Ann"), (sheet.Cell(first).GetString(), sheet.Cell(remark).GetString()));
        Assert.Equal(warnings, _notes.Count(note => note.Contains("sorting", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task A_wider_filter_and_the_print_area_grow()
    {
        _sheet.Tables.Remove(0);
        _sheet.Range("B3:E8").SetAutoFilter();
        _sheet.PageSetup.PrintAreas.Add("A1:D8");

        var sheet = await Result();

        Assert.Equal("B3:I8", sheet.AutoFilter.Range.RangeAddress.ToStringRelative());
        Assert.Equal("A1:I8", sheet.PageSetup.PrintAreas.Single().RangeAddress.ToStringRelative());
    }

    [Fact]
    public async Task New_columns_are_neither_hidden_nor_locked()
    {
        _sheet.Columns("E:Z").Hide();
        _sheet.Protect();

        var sheet = await Result();

        Assert.Equal([false, false, true], "EIJ".Select(column => sheet.Column($"{column}").IsHidden));
        Assert.Equal([true, false, false], "DEF".Select(column => sheet.Cell($"{column}5").Style.Protection.Locked));
    }

    [Theory]
    [InlineData("General", "-2.5", -2.5)]
    [InlineData("0.00", "2.5", 2.5)]
    [InlineData("0.0%", "7.1%", 0.071)]
    [InlineData("#,##0.00 \"€\"", "1,234.50 €", 1234.5)]
    [InlineData("d mmm yy", "2026-03-04", 46085)]
    [InlineData("[h]:mm:ss", "30:00:00", 1.25)]
    public async Task An_answer_gets_the_type_of_the_examples(string format, string answer, double value)
    {
        _sheet.Cell("C5").SetValue(400).Style.NumberFormat.Format = format;

        var cell = (await Result(answer)).Cell("C8");

        Assert.Equal((value, true), (cell.Value.GetUnifiedNumber(), cell.Style.Font.Italic));
    }

    [Theory]
    [InlineData(true, "False", XLDataType.Boolean, 0)]
    [InlineData(null, "12", XLDataType.Number, 0)]
    [InlineData("11", "12", XLDataType.Text, 0)]
    [InlineData(11, "007", XLDataType.Text, 2)]
    public async Task A_text_among_numbers_is_named(object? example, string answer, XLDataType type, int warnings)
    {
        _sheet.Cell("C5").Value = XLCellValue.FromObject(example);

        Assert.Equal(type, (await Result(answer)).Cell("C8").DataType);
        Assert.Equal(warnings, _notes.Count(note => note.Contains("totals skip", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("SUM(Stock!$C$4:C8)", true)]
    [InlineData("SUM('Stock'!C:C)", true)]
    [InlineData("SUM(Table1[text])", true)]
    [InlineData("SUM(Texts)", true)]
    [InlineData("A1*2", true)]
    [InlineData("SUM(Table1[share],Stock!C5,C4)&\"Stock!C4\"", false)]
    public async Task Only_formulas_that_depend_on_answers_lose_their_saved_values(string formula, bool isStale)
    {
        _sheet.Range("C4:C8").AddToNamed("Texts");

        await Result(edit: (book, _) => AddFormulas(book, new CellFormula(formula)));

        Assert.Equal([isStale ? null : "1"], SavedValues());
    }

    [Fact]
    public async Task A_plain_sheet_gets_numbers_too()
    {
        _sheet.Cell("C5").Value = 11;
        var prompts = Prompts();
        File.Delete(_folder.In("in.xlsx"));

        await Answer(prompts, upTo: 4, "12");

        using var book = new XLWorkbook(_folder.In("out.xlsx"));
        Assert.Equal(12, book.Worksheets.Single().Cell("B2").Value.GetNumber());
    }

    [Fact]
    public async Task A_shared_formula_depends_on_other_cells_in_each_row()
    {
        CellFormula Shared(string text) => new(text) { FormulaType = CellFormulaValues.Shared, SharedIndex = 0 };

        await Answer(Prompts((book, _) => AddFormulas(book, Shared("Stock!C3"), Shared(""), Shared(""))), upTo: 4);

        Assert.Equal(["1", null, "1"], SavedValues());
    }

    [Fact]
    public async Task Merged_inputs_are_kept_and_nothing_is_written_under_a_merged_cell()
    {
        _sheet.Tables.Remove(0);
        _sheet.Range("D4:D5").Merge();
        _sheet.Range("B8:C8").Merge();

        var sheet = await Result();

        Assert.Equal("", sheet.Cell("C8").GetString());
        Assert.Contains("is merged", sheet.Cell("H8").GetString());
    }

    [Fact]
    public async Task A_query_learns_of_the_new_columns()
    {
        var own = Enumerable.Range(1, 3).Select(id => new QueryTableField { Id = (uint)id, TableColumnId = (uint)id });
        var refresh = new QueryTableRefresh(new QueryTableFields(own)) { NextId = 7 };
        await Answer(Prompts((_, sheet) => sheet.TableDefinitionParts.Single().AddNewPart<QueryTablePart>().QueryTable =
            new(refresh) { Name = "Data", ConnectionId = 1 }), upTo: 4);

        using var document = SpreadsheetDocument.Open(_folder.In("out.xlsx"), isEditable: false);
        var table = WorkbookFile.PartOf(document.WorkbookPart!, "Stock").TableDefinitionParts.Single();
        var query = table.QueryTableParts.Single().QueryTable!.QueryTableRefresh!;
        Assert.Equal("5 12", $"{query.UnboundColumnsRight} {query.NextId}");
        Assert.Equal(table.Table!.Descendants<TableColumn>().Skip(3).Select(c => $"{c.Id} {c.QueryTableFieldId} 0"),
            query.Descendants<QueryTableField>().Skip(3).Select(f => $"{f.TableColumnId} {f.Id} {f.DataBound}"));
    }

    [Fact]
    public async Task A_copy_does_not_claim_to_be_strict()
    {
        await Answer(Prompts((book, _) => book.Workbook!.Conformance = ConformanceClass.Enumstrict), upTo: 4);

        Assert.Null(WorkbookFile.Read(_folder.In("out.xlsx"), book => book.Workbook!.Conformance));
    }

    [Fact]
    public async Task A_workbook_to_import_gets_no_columns()
    {
        var result = new PromptResult(0, Job, [], Written, 0, [], [], []);
        var rows = Prompts().Select((prompt, i) => (prompt, result with { Check = i == 0 ? "cut off" : null }));

        await new ImportFile(_folder.In("out.xlsx"), withDoubtful: false).Write(rows.ToAsyncEnumerable(), null);

        using var book = new XLWorkbook(_folder.In("out.xlsx"));
        var sheet = book.Worksheet("Stock");
        Assert.Equal(["", "mine", "", "", Written], sheet.Cells("C4:C8").Select(cell => cell.GetString()));
        Assert.Equal("B1:D8 B3:D8", $"{sheet.RangeUsed()!.RangeAddress} {sheet.Tables.Single().RangeAddress}");
        AssertValid();
    }

    private static void AddFormulas(WorkbookPart book, params CellFormula[] formulas) =>
        WorkbookFile.PartOf(book, "About").Worksheet!.GetFirstChild<SheetData>()!
            .Append(formulas.Select(formula => new Row(new Cell(formula, new CellValue(1)))));

    private List<string?> SavedValues() => WorkbookFile.Read(_folder.In("out.xlsx"), book =>
        WorkbookFile.Stream<Cell>(WorkbookFile.PartOf(book, "About")).Skip(1).Select(c => c.CellValue?.Text).ToList());

    // Each go checks that the file reads back as it was written.
    private async Task<IXLWorksheet> Result(string answer = Written, Action<WorkbookPart, WorksheetPart>? edit = null)
    {
        Notes.RedirectTo(_notes.Add);
        var prompts = Prompts(edit);
        foreach (var upTo in new[] { 1, 4, 4 })
            await Answer(prompts, upTo, answer);
        AssertValid();
        return new XLWorkbook(_folder.In("out.xlsx")).Worksheet("Stock");
    }
}
