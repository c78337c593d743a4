using System.Text;
using System.Text.Json;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Preferences.Tests.Data;

/// <summary>Files as people have them.</summary>
public sealed class UsersFilesTests : IDisposable
{
    private const string Pair = """{"prompt":"q","chosen":"good","rejected":"bad"}""";
    private const string Messages = """ "messages":[{"role":"user","content":"q"},{"role":"assistant","content":"ANSWER"}] """;

    private readonly string _folder = Directory.CreateTempSubdirectory("selfjudge-").FullName;
    private readonly DataReport _report = new();

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData(Messages, "label", "true", "false")]
    [InlineData(Messages, "kto_tag", "1", "0")]
    [InlineData(""" "instruction":"q","output":"ANSWER" """, "label", "\"Good\"", "\"bad\"")]
    [InlineData(""" "prompt":"q","completion":"ANSWER" """, "label", "\"True\"", "\"False\"")]
    public void An_answer_that_is_marked_bad_is_rejected_and_never_learned(string columns, string label, string yes, string no)
    {
        string Row(string answer, string mark) => $"{{{columns.Replace("ANSWER", answer, StringComparison.Ordinal)},\"{label}\":{mark}}}\n";
        Assert.Equal([("good", "bad")], Read(Row("bad", no) + Row("good", yes)).Select(p => (p.Chosen, p.Rejected)));
        Assert.Empty(Read(Row("bad", no)));
    }

    [Fact]
    public void A_rejected_response_makes_a_pair_and_a_rating_is_named()
    {
        Assert.Equal([("bad", false), ("", true)],
            Read($"{{{Messages},\"rejected_response\":\"bad\"}}\n{{{Messages},\"rating\":2}}").Select(p => (p.Rejected, p.IsAnswer)));
        Assert.Contains(":2: the column \"rating\" is not read", Assert.Single(_report.Notes));
    }

    [Theory]
    [InlineData("""[{"role": "assistant", "content": "a\nb"}]""", "a\nb")]
    [InlineData("""[{'content': "it's True\xa0", 'role': 'assistant', 'name': None}]""", "it's True\u00a0")]
    [InlineData("[{'role': 'user', 'content': 'q'}\n {'role': 'assistant', 'content': 'a\\'\\n'}]", "a'\n")]
    [InlineData("""[{"role": "cook", "content": "soup"}]""", null)]
    [InlineData("""Send [{"role": "user", "content": "hi"}]""", null)]
    public void Turns_that_are_written_as_text_are_read_and_other_text_stays(string chosen, string? expected) => Assert.Equal(
        expected ?? chosen, Read(JsonSerializer.Serialize(new { prompt = "q", chosen, rejected = "bad" }))[0].Chosen);

    [Fact]
    public void A_transcript_is_a_dialogue_but_for_runs_of_the_first_revision()
    {
        var file = Write("a.jsonl", """{"prompt":"\n\nHuman: a\n\nAssistant: b\n\nHuman: c\n\nAssistant:","chosen":" d","rejected":" e"}""");
        var pair = PreferenceFiles.ReadPairs(file)[0];
        Assert.Equal(["a", "b", "c", "d"], pair.Prompt.Select(t => t.Content).Append(pair.Chosen));
        Assert.Single(PreferenceFiles.StreamPairs(file, 1, _report, 0, revision: 1).Single().Prompt);
    }

    [Fact]
    public void An_answer_of_weight_0_is_context_and_other_keys_are_named()
    {
        var example = Read("""
            {"messages":[{"role":"user","content":"q"},{"role":"assistant","content":"bad","weight":0},{"role":"user","content":"r"},{"role":"assistant","content":"good","thinking":"hm"},{"role":"user","content":"s"},{"role":"assistant","content":"bad","train":false}]}
            """)[0];
        foreach (var template in new IDialogueTemplate[]
            { DialogueTemplate.Plain, new JinjaTemplate("t", "{% for m in messages %}{{ m.content }}{% endfor %}") })
        {
            var parts = template.Render([.. example.Prompt, new Turn(Role.Assistant, example.Chosen)], TokenNames.None);
            Assert.Equal("good", string.Concat(parts.Where(p => p.IsLearned).Select(p => p.Text)));
            Assert.Contains("bad", string.Concat(parts.Select(p => p.Text)));
        }
        Assert.EndsWith("the key \"thinking\" of turns is not read", Assert.Single(_report.Notes));
    }

    [Theory]
    [InlineData("train.jsonl", "validation.jsonl")]
    [InlineData("train/a.jsonl", "test/a.jsonl")]
    [InlineData("my_eval/train_prefs-0.JSONL", "my_eval/dev_prefs-0.jsonl")]
    [InlineData("latest.jsonl", ".ipynb_checkpoints/latest-checkpoint.jsonl")]
    [InlineData("test.jsonl", "dataset_infos.json")]
    public void Of_a_folder_the_training_rows_are_read_and_the_rest_is_named(string read, string left)
    {
        Write(read, Pair);
        Write(left, "not read");
        Assert.Single(PreferenceFiles.ReadPairs(_folder, 1, _report));
        Assert.EndsWith(left, Assert.Single(_report.Notes));
    }

    [Theory]
    [InlineData("a.csv", "prompt,chosen,rejected\nq,\"é, \"\"b\"\"\n\nc\",4\n")]
    [InlineData("a.CSV", "\uFEFFsep=;\r\n;prompt;chosen;rejected\r\n;;;\r\n0;q;\"é, \"\"b\"\"\n\nc\";4\r\n")]
    [InlineData("a.tsv", "prompt\tchosen\trejected\nq\t\"é, \"\"b\"\"\n\nc\"\t4")]
    public void Tables_are_read(string name, string text) =>
        Assert.Equal([("é, \"b\"\n\nc", "4")], Read(text, name).Select(p => (p.Chosen, p.Rejected)));

    [Theory]
    [InlineData("a.csv", "prompt,chosen,rejected\nq,yes, well,no", "a.csv:2: the row has 4 cells and the header 3")]
    [InlineData("a.csv", "prompt,chosen,rejected\nq,a,\"b\nr,c,d\n", "not CSV")]
    [InlineData("a.csv", "prompt,chosen,rejected\nq,é,b", "is not in UTF-8")]
    [InlineData("a.jsonl", """{"prompt":"é","chosen":"a","rejected":"b"}""", "a.jsonl:1: the row is not in UTF-8")]
    [InlineData("a.jsonl", """{"prompt":"q","chosen":4,"rejected":5}""", "it holds a number")]
    [InlineData("a.zip", "PK\u0003\u0004\n" + Pair, "is a ZIP archive")]
    [InlineData("a.arrow", "x", "save_to_disk")]
    public void What_cannot_be_read_is_called_what_it_is(string name, string text, string message)
    {
        File.WriteAllText(Path.Combine(_folder, name), text, Encoding.Latin1);
        Assert.Contains(message, Assert.Throws<DataException>(() => PreferenceFiles.ReadPairs(Path.Combine(_folder, name))).Message);
    }

    [Fact]
    public void A_template_that_is_not_in_UTF_8_is_refused()
    {
        File.WriteAllText(Path.Combine(_folder, "t.jinja2"), "höflich", Encoding.Latin1);
        Assert.Contains("UTF-8",
            Assert.Throws<ArgumentException>(() => DialogueTemplate.ByName(Path.Combine(_folder, "t.jinja2"))).Message);
    }

    [Theory]
    [InlineData("{path: m}", "auto")]
    [InlineData("{path: m, dialogue_template: world}", "world")]
    [InlineData("{max_length: 64}", "world")]
    public void A_recipe_with_a_model_takes_its_own_template(string model, string template) =>
        Assert.Equal(template, RecipeFile.ParseUnchecked($"model: {model}", "r").Model.DialogueTemplate);

    [Theory]
    [InlineData("name: w\ndata:\n\tworld_pairs: 1", "^r:3: .*Indent with spaces")]
    [InlineData("name: \"C:\\Users\"", "^r:1: .*single quotes")]
    public void A_recipe_that_is_no_YAML_says_what_to_do(string text, string message) =>
        Assert.Matches(message, Assert.Throws<RecipeException>(() => RecipeFile.Parse(text, "r")).Message);

    private IReadOnlyList<PreferenceExample> Read(string text, string name = "a.jsonl") =>
        PreferenceFiles.ReadPairs(Write(name, text), 1, _report);

    private string Write(string name, string text)
    {
        var file = Path.Combine(_folder, name);
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        File.WriteAllText(file, text);
        return file;
    }
}
