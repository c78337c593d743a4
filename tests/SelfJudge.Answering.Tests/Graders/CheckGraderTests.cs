using SelfJudge.Answering.Graders;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Answering.Tests.Graders;

public sealed class CheckGraderTests
{
    [Theory]
    [InlineData("exact", """{"answer": "Paris"}""", " Paris\n", "paris")]
    [InlineData("exact:city", """{"city": 12}""", "12", "12.0")]
    [InlineData("number", """{"answer": "3 + 4 = 7, so\n#### 1,200"}""", "It costs $1200.00.", "1200 or 13")]
    [InlineData("number", """{"answer": 0.75}""", "That is 3/4.", "3/0")]
    [InlineData("number", """{"answer": -3}""", "We are at −$3", "5-3")]
    [InlineData("number", """{"answer": 10000000001}""", "10,000,000,001", "1e10")]
    [InlineData("number", """{"answer": ".5"}""", "0.50", "It ends.5")]
    [InlineData("number", """{"answer": 0.5}""", @"\boxed{\frac{1}{2}}, after 3 steps", @"\boxed{0.5} or \boxed{2}")]
    [InlineData("number", """{"answer": 2}""", "2 cm^2", @"\frac{1}{2}")]
    [InlineData("number", """{"answer": 2}""", "3 - 1\n#### 2", @"\sqrt{2}")]
    [InlineData("number", """{"answer": 13}""", "**13** apples", "12 or 13")]
    [InlineData("number", """{"answer": 5}""", "x = 5", "3,5")]
    [InlineData("number", """{"answer": 0.4}""", @"40\%", "40")]
    [InlineData("number", """{"answer": 2000000}""", "2 million", "2")]
    [InlineData("number", """{"answer": 7}""", "<think>6</think>7", "<think>It is 7")]
    [InlineData("exact", """{"answer": "a"}""", "hm</think>a", "<think>a</think>b")]
    [InlineData(@"regex:^<think>.*</think>\w", null, "<think>a:b</think>c", "c")]
    [InlineData("ifeval", """{"instruction_id_list": ["punctuation:no_comma"], "kwargs": [{"keywords": null}]}""", "Yes.", "Yes, sir.")]
    public async Task A_built_in_check_tells_right_from_wrong(string option, string? row, string right, string wrong)
    {
        using var grader = Asking.Open(GraderSpec.Parse([option], "--grader")[0]);
        Assert.Equal([1, 0], await grader.Ask(row, right, wrong));
    }

    [Fact]
    public async Task A_schema_accepts_only_json_that_fits_it()
    {
        using var folder = new TemporaryFolder();
        File.WriteAllText(folder.In("s.json"), """
            {"required": ["a"], "properties": {"a": {"$ref": "#/$defs/n"}}, "$defs": {"n": {"type": "integer"}}}
            """);
        using var grader = Asking.Open(new GraderRecipe { Check = GraderCheck.JsonSchema, Against = "s.json", Directory = folder.Path });
        Assert.Equal([1, 0, 0, 0], await grader.Ask(null, """ {"a": 1}""", """{"a": "1"}""", "{}", """{"a": 1} and more"""));
    }

    [Fact]
    public async Task A_missing_column_is_an_error_and_a_null_gives_no_score()
    {
        using var grader = Asking.Open(new GraderRecipe { Check = GraderCheck.Exact });
        Assert.StartsWith("grader mine needs the column \"answer\"", await grader.Failure("""{"solution": 1}"""));
        Assert.Equal([null], await grader.Ask("""{"answer": null}""", "null"));
    }

    [Fact]
    public async Task Scores_add_up_by_weight_and_a_missing_one_adds_nothing()
    {
        var sum = GraderSum.Parse(GraderSum.Of(GraderSpec.Parse(["{check: exact, weight: -0.5}", "b=regex:b"], "--grader")).Judge.Name)!;
        var scores = new GraderScores(sum.Terms, [[2, null, null, 4], [3, 1, null, null]]);
        Assert.Equal([2, 1, null, -2], scores.Totals);
        Assert.Equal([KeyValuePair.Create("rewards/exact/mean", 3.0), new("rewards/b/mean", 2), new("rewards/score", 1 / 3.0),
            new("rewards/unscored", 0.25)], scores.Figures());
        var judged = await scores.Compare(new Candidates([], ["a", "b", "c", "d"]), [(0, 2), (2, 3)], null, CancellationToken.None);
        Assert.Equal([1, 1], judged.Verdicts.Select(verdict => verdict.Winner));
    }

    [Fact]
    public void An_option_names_its_graders_and_says_what_they_are()
    {
        var graders = GraderSpec.Parse(["python3 a.py", "KEY=1 ./b --x=2", "my/r.py:brief", "web=http://127.0.0.1:1/x"], "--grader");
        Assert.Equal(["program", "program-2", "brief", "web"], graders.Select(grader => grader.Name));
        Assert.Equal(["python3 a.py", "KEY=1 ./b --x=2", null, null], graders.Select(grader => grader.Program));
    }

    [Theory]
    [InlineData("regex", "give the pattern")]
    [InlineData("regex:(", "grader regex: Invalid pattern")]
    [InlineData("absent.py:f", "there is no file")]
    [InlineData("{address: 'http://127.0.0.1:1/v1', model: m}", "a model and a checklist or rubric go together")]
    [InlineData("{check: [", "--grader")]
    public void A_wrong_option_is_refused_before_anything_starts(string option, string problem) => Assert.Contains(problem,
        Assert.ThrowsAny<Exception>(() => GraderFactory.Check(GraderSpec.Parse([option], "--grader")[0], TimeProvider.System)).Message);
}
