using System.Text.Json;
using ClosedXML.Excel;
using DocumentFormat.OpenXml.Packaging;
using SelfJudge.Answering.Answers;
using SelfJudge.Answering.Models;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Tasks;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Answering.Tests.Answers;

/// <summary>A table comes back with its columns and values. ClosedXML is the reference for workbooks.</summary>
public sealed class AnswerTablesTests : IDisposable
{
    private const string Job = "0123456789abcdef", Sheet = ";prompt;gain;\n;Why?;-2,5;\nk;;=A1;\n";

    private readonly TemporaryFolder _folder = new();
    private TaskRecipe? _task;

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("out.csv", null, ',')]
    [InlineData("out.csv", true, ';')]
    [InlineData("out.tsv", true, '\t')]
    public async Task A_text_table_keeps_every_column_and_row(string name, bool? keepsSeparator, char separator)
    {
        await Answer(Write("in.csv", Sheet), name, upTo: 1, keepsSeparator);
        await Answer("in.csv", name, upTo: 2);

        Assert.Equal(["|prompt|gain|answer|error|job", $"|Why?|-2,5|'=0||{Job}", $"k||'=A1||the prompt is empty|{Job}"],
            File.ReadLines(_folder.In(name)).Select(line => string.Join('|', Cells(line))));

        string[] Cells(string line)
        {
            using var parser = new Microsoft.VisualBasic.FileIO.TextFieldParser(new StringReader(line));
            parser.SetDelimiters($"{separator}");
            return parser.ReadFields()!;
        }
    }

    [Theory]
    [InlineData("out.csv", $"\"prompt\",\"gain\",\"answer\",\"job\"\n\"a\",\"'-2,5\",\"x\",\"{Job}\"\n", "\"b\",\"1\",")]
    [InlineData("out.xlsx", $$"""{"prompt":"a","gain":"-2,5","answer":"x","job":"{{Job}}"}""" + "\n", "{\"prompt\":\"b\",")]
    public async Task A_file_of_an_earlier_version_goes_on_in_its_form(string name, string begun, string added)
    {
        await Answer(Write("in.csv", ";prompt;gain\n0;a;-2,5\n1;b;1"), Write(name, begun), upTo: 2, keepsSeparator: true);

        Assert.StartsWith(begun + added, File.ReadAllText(_folder.In(name)));
    }

    [Fact]
    public async Task A_workbook_keeps_its_types_and_text_stays_text()
    {
        object[] row = [" =1+1\n<é> ", "007", -2.5, true, new DateTime(2024, 2, 29, 8, 30, 0), "2024-01-01"];
        using var given = new XLWorkbook();
        given.AddWorksheet().FirstCell().InsertData(new[] { ["prompt", "id", "gain", "done", "at", "code"], row });
        given.SaveAs(_folder.In("in.xlsx"));

        await Answer("in.xlsx", "out.xlsx", upTo: 1);

        using var book = new XLWorkbook(_folder.In("out.xlsx"));
        Assert.Equal(row.Concat(["=0", Job]).Select(value => XLCellValue.FromObject(value)),
            book.Worksheet(1).Row(2).Cells().Select(cell => cell.Value));
        // openpyxl refuses a workbook with an empty fill.
        using var parts = SpreadsheetDocument.Open(_folder.In("out.xlsx"), isEditable: false);
        Assert.All(parts.WorkbookPart!.WorkbookStylesPart!.Stylesheet!.Fills!, fill => Assert.True(fill.HasChildren));
    }

    [Theory]
    [InlineData("out.tsv")]
    [InlineData("out.xlsx")]
    public async Task An_importers_header_comes_back_as_it_was(string name)
    {
        _task = new() { Fill = "text", From = ["size", "size.1"] };
        await Answer(Write("in.csv", "v3,,\nWide,High,Words\nsize,size,text\nS,M,\nL,XL,"), name, upTo: 1);
        await Answer("in.csv", name, upTo: 2);

        var rows = name == "out.tsv" ? File.ReadLines(_folder.In(name)).Select(line => line.Split('\t'))
            : SheetValues.Load(_folder.In(name), "Answers").Records(asShown: false).Select(row => row.Cells);
        Assert.Equal(["v3,,", "Wide,High,", "size,size,doubt", "S,M,", "L,XL,"],
            rows.Select(cells => $"{cells[0]},{cells[1]},{cells[3]}"));
    }

    [Fact]
    public async Task Parquet_keeps_types_and_nesting()
    {
        string[] rows = [
            """{"prompt":"a","id":9007199254740993,"x":0.5,"tags":[["u",null],[]],"by":{"ok":true}""",
            """{"prompt":"b","id":null,"x":2.0,"tags":null,"by":{"ok":null}"""];

        await Answer(Write("in.jsonl", string.Join("}\n", rows) + "}"), "out.parquet", upTo: 2);

        Assert.Equal(rows, Prompts("out.parquet").Select(prompt => $"{prompt.Columns}".Split(",\"answer\"")[0]));
    }

    [Theory]
    [InlineData("out.xlsx", "a\nb\n")]
    [InlineData("out.parquet", "a\r\nb\r")]
    public async Task A_packed_file_is_continued_after_a_stop_and_a_crash_but_not_for_other_prompts(
        string name, string lineBreaks)
    {
        string[] texts = ["a\r\nb\r", " \u0001\t", "_x0041_ _x005F_ & 🌊", "1e5", "@@@fileid@@@,x"];
        Write("in.json", JsonSerializer.Serialize(texts.Select(prompt => new { prompt, tags = new[] { prompt } })));

        await Answer("in.json", name, upTo: 1);
        await Answer("in.json", name, upTo: 3, crashes: true);
        await Answer("in.json", name, upTo: 5);
        await Answer("in.json", name, upTo: 5);
        await Assert.ThrowsAsync<UserError>(() => Answer(Write("other.csv", "prompt,tags\nz,"), name, upTo: 1));

        Assert.Equal(texts.Skip(1).Prepend(lineBreaks).Select((text, i) => $"{text}={i}"),
            PreferenceFiles.ReadAnswers(_folder.In(name)).Select(given => given.Prompt[0].Content + given.Answer));
        Assert.Single(Directory.GetFiles(_folder.Path, "out*"));
    }

    [Theory]
    [InlineData("out.xlsx", "a cell holds 32,767 characters")]
    [InlineData("out.ods", "ends with .jsonl, .csv, .tsv, .xlsx or .parquet")]
    [InlineData("out.jsonl.gz", "not written as .gz")]
    public async Task What_cannot_be_written_is_refused_before_the_first_answer(string name, string message)
    {
        Write("in.txt", new string('a', 40_000));
        Assert.Contains(message, (await Assert.ThrowsAsync<UserError>(() => Answer("in.txt", name, upTo: 0))).Message);
    }

    [Theory]
    [InlineData("out.csv")]
    [InlineData("out.xlsx")]
    [InlineData("out.parquet")]
    public async Task A_file_that_was_begun_without_scores_goes_on_without_them(string name)
    {
        await Answer(Write("in.csv", "prompt\na\nb"), name, upTo: 1);
        var graded = Prompts("in.csv").ConvertAll(prompt => prompt with { Shape = new() { IsScored = true } });

        var file = await AnswerFile.Of(_folder.In(name), AnswerFile.FormOf(name, false), graded.ToAsyncEnumerable());

        Assert.True(file.IsAnswer(Assert.Single(file.Lines(() => null)), graded[0], Job));
        Assert.DoesNotContain("score", file.LineOf(graded[1], new PromptResult(1, Job, [], "", 0, [], [], [])));
    }

    // Through JSON, as a cluster stores them. These tests are of new workbooks, not of copies of the input.
    private List<BatchPrompt> Prompts(string name)
    {
        using var file = new PromptFile(_folder.In(name), name, null) { Taught = _task };
        return [.. file.Read(SubmittedModel.Of([])).Select(prompt => BatchPrompt.FromJson(prompt.ToJson()))
            .Select(prompt => prompt with { SheetRow = 0 })];
    }

    private async Task Answer(string input, string output, int upTo, bool? keepsSeparator = null, bool crashes = false)
    {
        var prompts = Prompts(input);
        var path = _folder.In(output);
        var file = await AnswerFile.Of(path, AnswerFile.FormOf(path, false), prompts.ToAsyncEnumerable(), keepsSeparator);
        var done = 0;
        foreach (var line in file.Lines(() => file.Before(prompts[done])))
            Assert.True(file.IsAnswer(line, prompts[done++], Job), line);
        await using (var lines = file.Append())
        {
            for (; done < upTo; done++)
                await lines.WriteLineAsync(file.LineOf(prompts[done],
                    new PromptResult(done, Job, [], prompts[done].Error is null ? $"={done}" : "", 0, [], [], [])));
            await lines.WriteAsync(crashes ? "{\"pro" : "");
        }

        if (!crashes)
            file.Finish();
    }

    private string Write(string name, string text)
    {
        File.WriteAllText(_folder.In(name), text);
        return name;
    }
}
