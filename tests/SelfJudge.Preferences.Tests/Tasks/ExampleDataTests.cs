using System.Globalization;
using System.Text.Json;
using SelfJudge.Preferences.Data.Tasks;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Tasks;
using SelfJudge.Preferences.Templates;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Preferences.Tests.Tasks;

public sealed class ExampleDataTests : IDisposable
{
    private static readonly TaskRecipe Sheet = new() { Fill = "text", From = ["a", "b"], Ignored = ["id"] };

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("a.csv", "Question,Answer\nWhy?,So.", "So.")]
    [InlineData("a.tsv", "text\tlabel\nWhy?\t1", "1")]
    [InlineData("a.jsonl", """{"input": "Why?", "output": {"é": [1]}}""", """{"é":[1]}""")]
    [InlineData("a.jsonl", """{"instruction": "Why?", "output": 4.5}""", "4.5")]
    [InlineData("a.jsonl", """{"prompt": "Why?", "completion": ["a", "b"]}""", """["a","b"]""")]
    [InlineData("a.jsonl",
        """{"messages": [{"role": "user", "content": "Why?"}, {"role": "assistant", "content": "So."}]}""", "So.")]
    public void Prompts_with_single_answers_are_examples(string name, string content, string answer)
    {
        var example = Assert.Single(Read(new(), name, [content]).Examples);
        Assert.True(TaskRows.HoldsExamples(_folder.In(name), null));
        Assert.Equal(("Why?", answer), (example.Prompt[^1].Content, example.Answer));
    }

    [Theory]
    [InlineData("prompt,chosen,rejected,answer\nWhy?,So.,No.,So.")]
    [InlineData("prompt,completion,label\nWhy?,So.,true\nWhy?,No.,false")]
    [InlineData("prompt\nWhy?")]
    public void Pairs_and_bare_prompts_are_no_examples(string content)
    {
        File.WriteAllText(_folder.In("a.csv"), content);
        Assert.False(TaskRows.HoldsExamples(_folder.In("a.csv"), null));
    }

    [Fact]
    public void Equal_records_never_stand_on_both_sides()
    {
        var rows = Enumerable.Range(0, 20).SelectMany(n => new[] { $"x y,{n},one", $"X  Y,{n},two", $"x y,{n}, " });
        for (var seed = 0UL; seed < 10; seed++)
        {
            var data = Read(Sheet, "a.csv", ["a,b,text", .. rows], seed);
            var trained = data.Answers.Select(e => e.Prompt)
                .Concat(Enumerable.Range(0, 20).Select(n => data.Prompt(n)));
            Assert.Equal((8, 32, 16), (data.HeldOut.Count, data.Learned.Count, data.PromptCount));
            Assert.Empty(trained.Select(Number).Intersect(data.HeldOutPrompts.Select(Number)));
        }

        static string Number(IReadOnlyList<Turn> prompt) => prompt[0].Content.Split(' ')[^1];
    }

    [Fact]
    public void Every_label_keeps_an_example_to_be_learned_from()
    {
        var task = Sheet with { Answers = AnswerKind.Label, HeldOut = 0.5 };
        var data = Read(task, "a.csv", ["a,b,text", .. Enumerable.Range(0, 20).Select(n => $"x,{n},{Math.Min(n, 8)}")]);
        Assert.Equal(Enumerable.Repeat("8", 10), data.HeldOut.Select(example => example.Answer));
    }

    [Theory]
    [InlineData("Order ID", "{1}", "an id")]
    [InlineData("nr", "{0}", "an id")]
    [InlineData("item", "P-{1}", "an id")]
    [InlineData("notes", "", "empty in the examples")]
    [InlineData("amount", "{1}", null)]
    [InlineData("paid", "{1}", null)]
    [InlineData("model", "XR-{0}", null)]
    public void Ids_are_left_out_unless_the_answers_name_them(string column, string cell, string? reason)
    {
        var rows = Enumerable.Range(0, 20).Select(n => JsonSerializer.SerializeToElement(new Dictionary<string, string>
        {
            [column] = string.Format(CultureInfo.InvariantCulture, cell, n, 37 * n * n),
            ["text"] = $"This is the XR-{n}.",
        }));
        var columns = new RecordColumns(
            [.. rows.Select(row => new SurveyedRow(new(row), $"{row.GetProperty("text")}"))]);
        Assert.Equal(reason, columns.ReasonToLeaveOut(column));
    }

    [Theory]
    [InlineData("{{\"n\": {0}}}", AnswerKind.Json)]
    [InlineData("card {1}", AnswerKind.Label)]
    [InlineData("{0} km", AnswerKind.Value)]
    [InlineData("It is {0} km away from here.", AnswerKind.Text)]
    public void The_examples_tell_the_kind_of_answer(string pattern, AnswerKind kind) => Assert.Equal(kind,
        AnswerShapes.KindOf([.. Enumerable.Range(0, 20).Select(n => string.Format(null, pattern, n, n % 4))]));

    [Fact]
    public void A_row_as_json_becomes_the_record_that_was_taught()
    {
        var task = Sheet with { System = "Describe." };
        IEnumerable<string> Asked(string text) => task.Asked([new(Role.User, text)]).Select(turn => turn.Content);
        Assert.Equal(["Describe.", "a: x; b: 2"], Asked("""{"B": 2, "new": 1, "a": " x"}"""));
        Assert.Equal(["Describe.", "b: 2"], Asked("""{"id": 7, "b": 2}"""));
        var refusal = Assert.Throws<ArgumentException>(() => Asked("""{"aa": 1, "b": 2}"""));
        Assert.Contains("no column \"aa\"", refusal.Message);
    }

    private ExampleData Read(TaskRecipe task, string name, string[] lines, ulong seed = 1)
    {
        File.WriteAllLines(_folder.In(name), lines);
        return new(new Recipe { Seed = seed, Task = task, Data = new() { Pairs = _folder.In(name) } });
    }
}
