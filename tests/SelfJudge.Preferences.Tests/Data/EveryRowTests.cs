using System.Text;
using System.Text.Json;
using ClosedXML.Excel;
using Parquet.Serialization;
using SelfJudge.Preferences.Data;
using SelfJudge.Tests.Shared;
using Sylvan.Data.Csv;
using DataTable = System.Data.DataTable;

namespace SelfJudge.Preferences.Tests.Data;

/// <summary>Every row is used or counted. Sylvan writes the text tables, and ClosedXML the workbooks.</summary>
public sealed class EveryRowTests : IDisposable
{
    private static readonly string[] Header = ["prompt", "chosen", "rejected"];

    private static readonly string[] Pieces = ["#", "### ", "a", "b c", ",", ", ", ";", "|", "\t", "\"", "\"\"", "\n", " ",
        "é", "水", "🌊", "=1", "007", "sep=", "prompt", "NULL", "'", "\\", "<&>", "\u2028"];

    private readonly TemporaryFolder _folder = new();

    public static TheoryData<string> Formats { get; } =
        ["a.csv", "semicolons.csv", "a.tsv", "a.txt", "a.xlsx", "a.parquet", "a.json", "a.jsonl"];

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("#,prompt,type", ',')]
    [InlineData("#;prompt;type", ';')]
    [InlineData("# ,prompt,type", ',')]
    [InlineData("#id\tprompt\ttype", '\t')]
    [InlineData("# of row,prompt,type", ',')]
    [InlineData("# exported today\n#,prompt,type", ',')]
    [InlineData("# columns: n,prompt,type\nn,prompt,type", ',')]
    public void A_header_may_begin_like_a_comment(string header, char separator)
    {
        var rows = "1,Write a poem,instruction\n2,Why?,question\n".Replace(',', separator);
        File.WriteAllText(_folder.In("a.csv"), $"{header}\n{rows}");
        var read = PreferenceFiles.StreamQuestions(_folder.In("a.csv"), new DataReport(), null, false, isBatch: true);
        Assert.Equal(["Write a poem", "Why?"], read.Select(row => row.Prompt[^1].Content));
    }

    [SlowTheory]
    [MemberData(nameof(Formats))]
    public async Task Rows_in_are_rows_used_plus_rows_counted(string name)
    {
        for (var seed = 0; seed < 40; seed++)
        {
            var random = new Random(seed);
            string Text() => string.Concat(random.GetItems(Pieces, random.Next(4))).TrimStart('\'') + random.Next(9)
                + string.Concat(random.GetItems(Pieces, random.Next(3)));
            var rows = Enumerable.Range(0, random.Next(1, 20)).Select(string?[] (_) => random.Next(8) switch
            {
                0 => [Text(), "same", "same"],
                1 => [null, Text(), Text()],
                _ => [Text(), Text(), Text()],
            }).ToList();
            var file = await Write(name, rows);
            var report = new DataReport();

            var pairs = PreferenceFiles.ReadPairs(file, 1, report, maxMalformed: 1);
            var asked = PreferenceFiles.StreamQuestions(file, new DataReport(), null, forGraders: false, isBatch: true);

            Assert.Equal(rows.Where(row => row[0] is not null && row[1] != row[2]),
                pairs.Select(string?[] (pair) => [pair.Prompt.Single().Content, pair.Chosen, pair.Rejected]));
            Assert.Equal(rows.Count, pairs.Count + report.Skipped.Values.Sum(skipped => skipped.Count));
            Assert.Equal(rows.Select(row => row[0]), asked.Select(row => row.Error is null ? row.Prompt[0].Content : null));
        }
    }

    [Theory]
    [InlineData("a.csv", "")]
    [InlineData("a.csv", "prompt,id\n\"")]
    [InlineData("a.tsv", "prompt\tid\n")]
    [InlineData("a.txt", "Why?\n")]
    public void A_line_past_the_limit_is_refused_without_being_held(string name, string start)
    {
        File.WriteAllText(_folder.In(name), start + new string('a', 33 << 20));
        var before = GC.GetAllocatedBytesForCurrentThread();

        var refusal = Assert.Throws<DataException>(() => PreferenceFiles.ReadPrompts(_folder.In(name)));

        Assert.Contains("more than 32 MiB", refusal.Message);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 16 << 20);
    }

    [Fact]
    public void Of_a_workbook_the_sheet_with_the_table_is_read()
    {
        using var book = new XLWorkbook();
        book.AddWorksheet("About").Cell("A1").Value = "Rated in spring";
        var sheet = book.AddWorksheet("Pairs");
        sheet.Cell("B2").Value = "Sums";
        sheet.Cell("B4").InsertData(new object[][] { Header, ["2 + 2?", 4, 4.5], ["Is it?", true, true] });
        book.SaveAs(_folder.In("a.xlsx"));
        var report = new DataReport();

        var pair = Assert.Single(PreferenceFiles.ReadPairs(_folder.In("a.xlsx"), 1, report));

        Assert.Equal(("4", "4.5"), (pair.Chosen, pair.Rejected));
        Assert.EndsWith("a.xlsx:6", report.Skipped["identical responses"].Places.Single());
        Assert.EndsWith("only the sheet \"Pairs\" is read, not \"About\"", report.Notes[0]);
    }

    private static void WriteText(string file, DataTable table, char delimiter, Encoding encoding)
    {
        using var text = new StreamWriter(file, append: false, encoding);
        // Like pandas and spreadsheets, it is to put no quotes around a cell for its #.
        var options = new CsvDataWriterOptions { Delimiter = delimiter, Comment = '~', NewLine = "\r\n" };
        using var writer = CsvDataWriter.Create(text, options);
        using var rows = table.CreateDataReader();
        writer.Write(rows);
    }

    private async Task<string> Write(string name, List<string?[]> rows)
    {
        var file = _folder.In(name);
        var objects = rows.ConvertAll(row => new { prompt = row[0], chosen = row[1], rejected = row[2] });
        using var table = new DataTable();
        Array.ForEach(Header, column => table.Columns.Add(column));
        rows.ForEach(row => table.Rows.Add([.. row]));
        switch (name)
        {
            case "a.xlsx":
                using (var book = new XLWorkbook())
                {
                    book.AddWorksheet().FirstCell().InsertData(rows.Prepend(Header));
                    book.SaveAs(file);
                }
                break;
            case "a.parquet":
                await ParquetSerializer.SerializeAsync(objects, file);
                break;
            case "a.json":
                File.WriteAllText(file, JsonSerializer.Serialize(objects));
                break;
            case "a.jsonl":
                File.WriteAllLines(file, objects.Select(row => JsonSerializer.Serialize(row)));
                break;
            default:
                var delimiter = name switch { "a.csv" => ',', "semicolons.csv" => ';', _ => '\t' };
                WriteText(file, table, delimiter, name == "a.txt" ? Encoding.Unicode : Encoding.UTF8);
                break;
        }

        return file;
    }
}
