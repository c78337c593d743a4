using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Settings;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Preferences.Tests.Data;

/// <summary>Data as people save and type it gives the clean file's rows, or a message that names the cause.</summary>
public sealed class SavedTablesTests : IDisposable
{
    private const string Header = "prompt,chosen,rejected\n", Clean = Header + "q,a,b\nr,c,d\n";
    private const string Asked = """{"role": "user", "content": "q"}""", Said = """{"role": "assistant", "content": "a"}""";

    private readonly TemporaryFolder _folder = new();
    private readonly DataReport _report = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("Week 3,,\n,,\n" + Clean, null)]
    [InlineData("\"Best\" answers; by hand\n" + Clean, null)]
    [InlineData("Monday, May 5, 2025\n\nPROMPT;CHOSEN;REJECTED\nq;a;b\nr;c;d", null)]
    [InlineData("# columns: prompt, chosen, rejected,\"\n" + Clean, null)]
    [InlineData("#,prompt,chosen,rejected\r1,q,a,b\r2,r,c,d", null)]
    [InlineData("\"prompt\", \"chosen\", \"rejected\"\n\"q\", \"a\" , \"b\"\nr, c, d", null)]
    [InlineData(Header + "q,a,b\n\uFEFF\"Prompt\",Chosen,Rejected\nr,c,d", "a repeated header")]
    [InlineData(Header + "q,a,b\nprompt,rejected,chosen\nr,d,c", "a repeated header")]
    [InlineData(Header + "q,a,b\nid,prompt,chosen,rejected\n7,r,c,d", "a repeated header")]
    [InlineData(Header + "q,a,b\n# harder ones, mostly\nr,c,d", "a comment")]
    [InlineData("```csv\n" + Header + "q,a,b\nr,c,d\n```", "the end of a code block")]
    public void A_table_gives_the_clean_files_pairs(string text, string? counted)
    {
        Assert.Equal("q a b|r c d", Pairs("a.csv", text));
        Assert.Equal(counted, _report.Skipped.Keys.SingleOrDefault());
    }

    [Theory]
    [InlineData("a.csv", "prompt\nWell,\n# a, b\n\"Go\", he said\n\"c,\r\nd\",", "Well,|# a, b|\"Go\", he said|c,\r\nd")]
    [InlineData("a.csv", "id, prompt\n1, \"a, b\"\n2, \"Go\" he said", "a, b|\"Go\" he said")]
    [InlineData("a.csv", "id,prompt\n1, \"tis\n2,b", " \"tis|b")]
    [InlineData("a.txt", "Tasks\nid\tPrompt\n1\ta", "a")]
    [InlineData("a.txt", "Prompt\na, b", "a, b")]
    [InlineData("a.txt", "Define cue, prompt, hint\n# a, b, c\nprompt", "Define cue, prompt, hint|# a, b, c|prompt")]
    public void Prompts_keep_their_text(string name, string text, string prompts) =>
        Assert.Equal(prompts.Split('|'), PreferenceFiles.ReadPrompts(Write(name, text)).Select(p => p.Single().Content));

    [Theory]
    [InlineData("x,y,z\n" + Clean, "a.csv:2: this row looks like the header")]
    [InlineData("prompt,answer_a,answer_b,winner\nq,b,a,B", "\"winner\" seems to say which answer is better")]
    public void What_is_ambiguous_is_refused_with_its_cause(string text, string cause)
    {
        var message = Assert.Throws<DataException>(() => Pairs("a.csv", text)).Message;
        Assert.Contains(cause, message);
        Assert.DoesNotContain("chosen=", message);
    }

    [Fact]
    public void Columns_that_are_named_against_a_winner_get_a_note()
    {
        var file = Write("a.csv", "q,text1,text2,preferred\nq,b,a,2");
        _ = PreferenceFiles.ReadPairs(file, 1, _report, 0, ColumnPaths.Parse("prompt=q,chosen=text1,rejected=text2"));
        Assert.Contains("\"preferred\" seems to say", Assert.Single(_report.Notes));
    }

    [Theory]
    [InlineData($$"""{"conversation": [{{Asked}}], "chosen": [{{Said}}], "rejected": "b"}""")]
    [InlineData($$"""{"messages": [{{Asked}}, {{Said}}], "chosen": "a", "rejected": "b"}""")]
    [InlineData($$"""{"messages": [], "chosen": [{{Asked}}, {{Said}}], "rejected": "Human: q\n\nAssistant: b"}""")]
    [InlineData($$"""{"question": "q", "chosen": {{Said}}, "rejected": [{"from": "GPT", "value": "b"}]}""")]
    [InlineData("""{"prompt": [{"role": "HUMAN", "content": "q"}], "chosen": "a", "rejected": "b"}""")]
    [InlineData("""{"prompt": "[{'role': 'User', 'content': 'q'}]", "chosen": "a", "rejected": "b"}""")]
    public void Turns_are_read_wherever_they_stand(string row) => Assert.Equal("q a b", Pairs("a.jsonl", row));

    [Fact]
    public void A_title_does_not_change_which_answers_are_drawn()
    {
        var table = "prompt,completion,label\nq,good,1\n" + string.Concat(Enumerable.Range(0, 99).Select(i => $"q,{i},0\n"));
        Assert.Equal(Pairs("a.csv", table), Pairs("b.csv", "Votes\n\n" + table));
        Assert.Equal(Pairs("a.csv", table), Pairs("c.csv", "# Votes\n" + table));
    }

    // These are the pairs that version 0.3.0 exports.
    [Fact]
    public void A_run_of_an_earlier_version_keeps_its_rows()
    {
        var file = Write("a.csv", Header + "# q,a,b\n" + Header + "r, \"c\",d");
        var pairs = PreferenceFiles.StreamPairs(file, 1, _report, 0, null, Revisions.Fourth, false, asBefore: true);
        Assert.Equal(["chosen", " \"c\""], pairs.Select(pair => pair.Chosen));
    }

    [Fact]
    public void The_cell_that_keeps_a_column_from_being_numbers_is_named()
    {
        var rows = Enumerable.Range(2, 12).Select(line => line == 5 ? "q,soon\n" : $"q,{line}\n");
        _ = PreferenceFiles.StreamPromptsWithRows(Write("a.csv", "prompt,age\n" + string.Concat(rows)), _report).Count();
        Assert.Contains("a.csv:5: \"age\" is a text here", Assert.Single(_report.Notes));
    }

    private string Pairs(string name, string text) => string.Join('|', PreferenceFiles.ReadPairs(Write(name, text), 1, _report)
        .Select(pair => $"{pair.Prompt.Single().Content} {pair.Chosen} {pair.Rejected}"));

    private string Write(string name, string text)
    {
        File.WriteAllText(_folder.In(name), text);
        return _folder.In(name);
    }
}
