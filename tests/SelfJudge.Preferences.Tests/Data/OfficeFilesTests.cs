using System.IO.Compression;
using ClosedXML.Excel;
using DocumentFormat.OpenXml.Packaging;
using DocumentFormat.OpenXml.Spreadsheet;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Data.Tasks;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Preferences.Tests.Data;

/// <summary>Tables with answer keys, earlier results and formatted cells. ClosedXML writes the workbooks.</summary>
public sealed class OfficeFilesTests : IDisposable
{
    private const string Job = "0123456789abcdef";

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData($"prompt,answer,model_answer,job\nWhy?,KEY,So.,{Job}", "So.")]
    [InlineData($"prompt,answer,model_answer,job\nWhy?,KEY,,{Job}", "")]
    [InlineData($"prompt,output,answer,job\nWhy?,KEY,,{Job}", "")]
    [InlineData($"prompt,model_answer,answer,job\nWhy?,KEY,So.,{Job}", "So.")]
    [InlineData("prompt,model_answer,answer\nWhy?,So.,KEY", "So.")]
    [InlineData($"prompt,answer,job\nWhy?,'- So.,{Job}", "- So.")]
    [InlineData("prompt,answer,job\nWhy?,'- So.,baker", "'- So.")]
    public void Results_give_what_the_model_wrote(string table, string answer) =>
        Assert.Equal(answer, Assert.Single(PreferenceFiles.ReadAnswers(Write(table))).Answer);

    [Theory]
    [InlineData(420, "00000", false, "00420")]
    [InlineData(0.15, "0%", false, "15%")]
    [InlineData(1234.5, "#,##0.00 \"€\"", false, "1,234.50 €")]
    [InlineData(1.25, "[h]:mm:ss", false, "30:00:00")]
    [InlineData(0.375, "h:mm", true, "09:00:00")]
    [InlineData(46085, "d mmm yy", false, "2026-03-04")]
    [InlineData(44623, "d mmm yy", true, "2026-03-04")]
    public void A_task_reads_cells_as_shown_behind_a_chart_sheet(double value, string format, bool is1904, string shown)
    {
        var file = _folder.In("a.xlsx");
        using var book = new XLWorkbook();
        var cell = book.AddWorksheet().FirstCell().SetValue("a").CellBelow().SetValue(value);
        cell.Style.NumberFormat.Format = format;
        book.SaveAs(file);
        using (var document = SpreadsheetDocument.Open(file, isEditable: true))
        {
            var part = document.WorkbookPart!;
            part.AddNewPart<ChartsheetPart>("chart").Chartsheet = new();
            part.Workbook!.Sheets!.PrependChild(new Sheet { Name = "Chart", SheetId = 9, Id = "chart" });
            part.Workbook.WorkbookProperties = new() { Date1904 = is1904 };
        }

        var row = Assert.Single(SheetRows.Read(file, new() { Fill = "b", From = ["a"] }, new(), forGraders: false));

        Assert.Equal(shown, row.Prompt[0].Content);
    }

    [Theory]
    [InlineData("prompt,completion,label\nWhy?,So.,true\nHow?,No.,false", null)]
    [InlineData($"prompt,answer,job,fixed\nWhy?,No.,{Job},So.\nHow?,Thus.,{Job},", "prompt=prompt,chosen=fixed")]
    public void Only_approved_or_corrected_answers_are_kept(string table, string? named)
    {
        var pairs = PreferenceFiles.ReadPairs(Write(table), columns: named is null ? null : ColumnPaths.Parse(named));

        Assert.Equal("So.", Assert.Single(pairs).Chosen);
    }

    [Theory]
    [InlineData("instruction")]
    [InlineData("question")]
    public void Whole_dialogues_are_read_beside_a_column_of_their_question(string column)
    {
        const string Asked = """[{"role": "user", "content": "Why?"}, {"role": "assistant", "content": """;
        var row = $$"""{"{{column}}": "Why?", "chosen": {{Asked}}"So."}], "rejected": {{Asked}}"No."}]}""";

        var pair = Assert.Single(PreferenceFiles.ReadPairs(Write(row, "a.jsonl")));

        Assert.Equal(("So.", "No."), (pair.Chosen, pair.Rejected));
    }

    [Theory]
    [InlineData(null, "--columns prompt=text,chosen=label")]
    [InlineData("prompt=text,prompt=label", "prompt is named twice")]
    [InlineData("prompt=text,chosen=label,system=Be brief", "there is no column \"Be brief\"")]
    public void Columns_that_cannot_be_used_are_named(string? named, string message) =>
        Assert.Contains(message, Assert.ThrowsAny<Exception>(() => PreferenceFiles.ReadPairs(
            Write("text,label\nWhy?,So."), columns: named is null ? null : ColumnPaths.Parse(named))).Message);

    [Theory]
    [InlineData("true"), InlineData("false"), InlineData("2.5"), InlineData("[1,2]"), InlineData("""{"role":"é"}""")]
    public void A_named_answer_may_be_any_json_value_since_the_seventh_revision(string value)
    {
        var file = Write($$"""{"q": "Why?", "a": {"b": {{value}} } }""", "a.jsonl");
        var columns = ColumnPaths.Parse("prompt=q,chosen=a.b");

        Assert.Equal(value, Assert.Single(PreferenceFiles.ReadPairs(file, columns: columns)).Chosen);
        Assert.Empty(PreferenceFiles.StreamPairs(file, 0, new(), maxMalformed: 1, columns, revision: 6));
    }

    [Fact]
    public void A_workbook_may_link_to_a_part_that_it_lacks()
    {
        using var book = new XLWorkbook();
        book.AddWorksheet().FirstCell().SetValue("prompt").CellBelow().SetValue("Why?");
        book.SaveAs(_folder.In("a.xlsx"));
        using (var archive = ZipFile.Open(_folder.In("a.xlsx"), ZipArchiveMode.Update))
            archive.Entries.Single(entry => entry.Name.StartsWith("theme", StringComparison.Ordinal)).Delete();

        Assert.Equal("Why?", Assert.Single(PreferenceFiles.ReadPrompts(_folder.In("a.xlsx")))[0].Content);
    }

    private string Write(string text, string name = "a.csv")
    {
        File.WriteAllText(_folder.In(name), text);
        return _folder.In(name);
    }
}
