using System.Text;
using SelfJudge.Answering.Answers;
using SelfJudge.Answering.Models;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Answering.Tests.Answers;

public sealed class ImportFileTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    // The § is the blank cell.
    [Theory]
    [InlineData("utf-8", "name;text;x;x;\r\n\"-5\r\n🌊\";§;+2;;\r\n\r\nb;- mine;=A1;;", "", "\"'=1\n\"\"\"")]
    [InlineData("utf-8", "\uFEFF# May\n name ,text\na,§\na,§\ntext,name\n§,b\n", "\" \"", "\"'=1\n\"\"\"")]
    [InlineData("utf-16", "\uFEFFname\tx\ttext\né§", "", "\t\t\"'=1\n\"\"\"")]
    [InlineData("utf-8", "name\ttext\n\"Big\" box\t§\n", "", "'=1 \"")]
    public async Task Only_blank_cells_change(string encoding, string table, string blank, string filled)
    {
        byte[] With(string cell) => Encoding.GetEncoding(encoding).GetBytes(table.Replace("§", cell));
        File.WriteAllBytes(_folder.In("in.csv"), With(blank));

        Assert.Contains("an apostrophe", await Import(Prompts(), "=1\n\""));

        Assert.Equal(With(filled), File.ReadAllBytes(_folder.In("out.csv")));
    }

    [Theory]
    [InlineData(false, "odd,", "1 doubtful cell left blank")]
    [InlineData(true, "odd,\"new\"", "1 answer is doubtful")]
    public async Task Doubtful_cells_stay_blank_unless_asked_for(bool withDoubtful, string row, string said)
    {
        File.WriteAllText(_folder.In("in.csv"), "name,text\nodd,\nb,");

        Assert.Contains(said, await Import(Prompts(), "new", withDoubtful));

        Assert.Equal(["name,text", row, "b,\"new\""], File.ReadLines(_folder.In("out.csv")));
    }

    [Theory]
    [InlineData("name,text\na,", "name,text\nb,", "out.csv", "has changed")]
    [InlineData("name,text\na,", "name,text\na,mine", "out.csv", "has changed")]
    [InlineData("name,text\na,", "name,text\na,", "out.xlsx", "name a .csv file")]
    [InlineData("name\na", "name\na", "out.csv", "an empty column \"text\"")]
    public async Task What_would_not_be_the_input_is_refused(string read, string now, string name, string message)
    {
        File.WriteAllText(_folder.In("in.csv"), read);
        var prompts = Prompts();
        File.WriteAllText(_folder.In("in.csv"), now);

        Assert.Contains(message, (await Assert.ThrowsAsync<UserError>(() => Import(prompts, "x", name: name))).Message);
        Assert.False(File.Exists(_folder.In(name)));
    }

    // Through JSON, as a cluster stores them.
    private List<BatchPrompt> Prompts()
    {
        using var file = new PromptFile(_folder.In("in.csv"), "in.csv", null);
        file.Taught = new() { Fill = "text", From = ["name"] };
        return [.. file.Read(SubmittedModel.Of([])).Select(prompt => BatchPrompt.FromJson(prompt.ToJson()))];
    }

    private Task<string> Import(List<BatchPrompt> prompts, string answer, bool doubtful = false,
        string name = "out.csv")
    {
        var result = new PromptResult(0, "", [], answer, 0, [], [], []);
        var rows = prompts.Select(p => (p, result with { Check = p.Turns[0].Content == "odd" ? "cut off" : null }));
        return new ImportFile(_folder.In(name), doubtful).Write(rows.ToAsyncEnumerable(), sheet: null);
    }
}
