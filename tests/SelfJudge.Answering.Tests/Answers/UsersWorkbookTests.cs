using ClosedXML.Excel;
using DocumentFormat.OpenXml.Packaging;
using DocumentFormat.OpenXml.Validation;
using SelfJudge.Answering.Answers;
using SelfJudge.Answering.Models;
using SelfJudge.Preferences.Data;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Answering.Tests.Answers;

/// <summary>A task's results in the user's own workbook. ClosedXML is the reference.</summary>
public sealed partial class UsersWorkbookTests : IDisposable
{
    private const string Job = "0123456789abcdef", Written = "=🌊 <b>";

    private readonly TemporaryFolder _folder = new();
    private readonly XLWorkbook _book = new();
    private readonly IXLWorksheet _sheet;

    public UsersWorkbookTests()
    {
        _book.AddWorksheet("About").FirstCell().FormulaA1 = "COUNTA(Stock!C4:C8)";
        _sheet = _book.AddWorksheet("Stock");
        _sheet.Cell("B1").Value = "Spring";
        object[][] rows = [["name", "text", "share"], ["a", "", 0.15], ["b", "mine"], [], ["c"], ["d"]];
        _sheet.Cell("B3").InsertData(rows);
        _sheet.Cell("D7").Value = XLError.NoValueAvailable;
        _sheet.Cell("D4").Style.NumberFormat.Format = "0%";
        _sheet.Column("C").Style.Font.Italic = true;
        _sheet.Column("C").Width = 55;
        _sheet.Range("B3:D8").CreateTable();
    }

    public void Dispose()
    {
        _book.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task Only_blank_cells_and_new_columns_are_written_even_in_several_goes()
    {
        var prompts = Prompts();
        var input = File.ReadAllBytes(_folder.In("in.xlsx"));

        await Answer(prompts, upTo: 1);
        var file = await Answer(prompts, upTo: 4);

        using var result = new XLWorkbook(_folder.In("out.xlsx"));
        var sheet = result.Worksheet("Stock");
        string[] expected =
        [
            "name|text|share|doubt|check|answer_hash|error|job", $"a|{Written}|15%|70|cut off|h1||{Job}",
            $"b|mine||||||{Job}", "|||||||", $"c||#N/A||||\"share\" holds the error #N/A|{Job}",
            $"d|{Written}||70|cut off|h1||{Job}",
        ];
        Assert.Equal(expected, sheet.Tables.Single().Rows()
            .Select(row => string.Join('|', row.Cells().Select(cell => cell.GetFormattedString()))));
        Assert.Equal((0.15, 70), (sheet.Cell("D4").Value.GetNumber(), sheet.Cell("E4").Value.GetNumber()));
        Assert.Equal((55, true), (sheet.Column("C").Width, sheet.Cell("C8").Style.Font.Italic));
        Assert.Equal("COUNTA(Stock!C4:C8)", result.Worksheet("About").FirstCell().FormulaA1);
        Assert.Equal(input, File.ReadAllBytes(_folder.In("in.xlsx")));
        Assert.StartsWith("to check: 2 of 2 answers", file.Summary(null).Single());
        AssertValid();
    }

    [Fact]
    public async Task Answers_are_not_written_into_a_workbook_that_has_changed()
    {
        var prompts = Prompts();
        _sheet.Cell("B4").Value = "other";
        _book.Save();

        await Answer(prompts, upTo: 4);

        using var result = new XLWorkbook(_folder.In("out.xlsx"));
        Assert.Equal(["a", Written], result.Worksheets.Single().Cells("A2:B2").Select(cell => cell.GetString()));
        AssertValid();
    }

    [Fact]
    public async Task A_formula_that_looks_blank_is_not_overwritten()
    {
        _sheet.Cell("C8").FormulaA1 = "\"\"";

        Assert.Contains("C8 looks blank", (await Assert.ThrowsAsync<UserError>(() => Answer(Prompts(), 0))).Message);
    }

    [Fact]
    public async Task A_cell_that_was_filled_in_an_unfinished_result_is_not_overwritten()
    {
        var prompts = Prompts();
        await Answer(prompts, upTo: 1);
        using (var begun = new XLWorkbook(_folder.In("out.xlsx")))
        {
            begun.Worksheet("Stock").Cell("C8").Value = "mine too";
            begun.Save();
        }

        Assert.Contains("was filled in", (await Assert.ThrowsAsync<UserError>(() => Answer(prompts, 4))).Message);
    }

    [Fact]
    public async Task Returned_results_keep_one_set_of_columns_and_a_persons_cell()
    {
        _sheet.Cell("C4").Value = "old";
        _sheet.Cell("C8").Value = "old";
        object[] old = [9, "stale", AnswerHash.Of("", "old"), "", "fedcba9876543210"];
        object[][] rows = [["doubt", "check", "answer_hash", "error", "job"], old, old, [], [], old];
        _sheet.Cell("E3").InsertData(rows);
        _sheet.Tables.Single().Resize("B3:I8");
        var prompts = Prompts();

        await Answer(prompts, upTo: 1);
        await Answer(prompts, upTo: 4);

        using var result = new XLWorkbook(_folder.In("out.xlsx"));
        var sheet = result.Worksheet("Stock");
        Assert.Equal("I", sheet.LastColumnUsed()!.ColumnLetter());
        Assert.Equal([Written, "70", "cut off", "mine", "", Corrections.ByPerson, Written, Job],
            "C4 E4 F4 C5 E5 F5 C8 I8".Split(' ').Select(cell => sheet.Cell(cell).GetString()));
        AssertValid();
    }

    private void AssertValid()
    {
        using var document = SpreadsheetDocument.Open(_folder.In("out.xlsx"), isEditable: false);
        Assert.Empty(new OpenXmlValidator().Validate(document).Select(error => error.Description));
    }

    // Through JSON, as a cluster stores them.
    private List<BatchPrompt> Prompts(Action<WorkbookPart, WorksheetPart>? edit = null)
    {
        _book.SaveAs(_folder.In("in.xlsx"));
        using (var document = SpreadsheetDocument.Open(_folder.In("in.xlsx"), isEditable: true))
            edit?.Invoke(document.WorkbookPart!, WorkbookFile.PartOf(document.WorkbookPart!, "Stock"));
        using var file = new PromptFile(_folder.In("in.xlsx"), "in.xlsx", null);
        file.Taught = new() { Fill = "text", From = ["name", "share"], RefreshesResults = true };
        return [.. file.Read(SubmittedModel.Of([])).Select(prompt => BatchPrompt.FromJson(prompt.ToJson()))];
    }

    private async Task<AnswerFile> Answer(List<BatchPrompt> prompts, int upTo, string answer = Written)
    {
        var file = await AnswerFile.Of(_folder.In("out.xlsx"), AnswerForm.Packed, prompts.ToAsyncEnumerable());
        var answered =
            new PromptResult(0, Job, [], answer, 0, [], [], []) { Doubt = 70, Check = "cut off", Hash = "h1" };
        var lines = prompts.ConvertAll(p => file.LineOf(p, p.IsAsked ? answered : PromptResult.Unanswered(Job, 0, p)));
        var done = file.Lines(() => null).ToList();
        Assert.Equal(lines[..done.Count], done);
        await using (var journal = file.Append())
            lines[done.Count..upTo].ForEach(journal.WriteLine);
        file.Finish();
        return file;
    }
}
