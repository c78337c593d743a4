using System.Text.Json.Nodes;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Graders;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Answering.Tests.Graders;

public sealed class ProgramGraderTests : IDisposable
{
    private const string Answer = """echo '{"scores": [1, null]}'""";

    private readonly TemporaryFolder _folder = new();

    private int Starts => File.ReadAllLines(_folder.In("starts")).Length;

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task It_is_started_once_and_gets_prompt_completions_and_the_other_columns()
    {
        using var grader = Program($"""while read -r line; do printf '%s\n' "$line" > asked; {Answer}; done""");
        foreach (var scores in await Task.WhenAll(Enumerable.Range(0, 20).Select(_ =>
            grader.Ask("""{"prompt": "Grüß mich.", "answer": [4]}""", "a\nb", ""))))
            Assert.Equal([1, null], scores);
        Assert.Equal(1, Starts);
        Assert.True(JsonNode.DeepEquals(JsonNode.Parse(File.ReadAllText(_folder.In("asked"))), JsonNode.Parse("""
            {"prompt": [{"role": "user", "content": "Grüß mich."}], "completions": ["a\nb", ""], "row": {"answer": [4]}}
            """)));
    }

    [Theory]
    [InlineData("pooled", 18.0)]
    [InlineData("decorated", 2.0)]
    [InlineData("not_a_number", null)]
    public async Task A_function_runs_however_its_module_is_written(string function, double? score)
    {
        using var grader = Function(function);
        Assert.Equal([score], await grader.Ask("""{"prompt": "q"}""", "<think>a</think>bc"));
    }

    [Theory]
    [InlineData("exit 7", "ended with exit code 7")]
    [InlineData("echo hello", "answered 'hello', where {")]
    [InlineData("""echo '{"scores": [1]}'""", "gave 1 scores for 2 completions")]
    [InlineData("""echo '{"scores": [1, NaN]}'""", "give a finite number")]
    [InlineData("""echo '{"scores": [1, 1e300]}'""", "gave the score 1E+300")]
    [InlineData("""echo '{"scores": [1, "2"]}'""", "is expected")]
    [InlineData("yes | tr -d '\\n'", "answered 'yyy")]
    public async Task A_faulty_one_is_started_three_times_and_named_with_its_last_words(string fault, string problem)
    {
        using var grader = Program($"while read -r line; do echo 'I give up' >&2; {fault}; done");
        // Those that wait behind the first share its failure.
        var messages = await Task.WhenAll(grader.Failure(), grader.Failure());
        Assert.All(messages, message => Assert.Matches("(?s)^grader mine failed 3 times in a row.*its last words:\n  I give up", message));
        Assert.Contains(problem, messages[0]);
        Assert.InRange(Starts, 3, 6);
    }

    [Fact]
    public async Task One_that_hangs_is_given_up()
    {
        using var grader = Program("sleep 600", timeout: 0.2);
        Assert.Contains("gave no answer within 0.2 s", await grader.Failure());
    }

    [Fact]
    public async Task One_that_floods_its_error_stream_or_dies_now_and_then_still_grades()
    {
        using var grader = Program($"read -r line; yes noise | head -c 3000000 >&2; {Answer}");
        for (var i = 0; i < 5; i++)
            Assert.Equal([1, null], await grader.Ask(null, "a", "b"));
        Assert.Equal(5, Starts);
    }

    [Fact]
    public async Task A_second_line_is_never_taken_for_the_next_prompts_scores()
    {
        using var grader = Program("""while read -r line; do printf '{"scores": [1, 2]}\n{"scores": [9, 9]}\n'; done""");
        for (var i = 0; i < 5; i++)
            Assert.Equal([1, 2], await grader.Ask(null, "a", "b"));
    }

    [Fact]
    public async Task A_second_line_that_comes_after_the_next_request_is_an_error()
    {
        using var grader = Program($$"""read -r a; {{Answer}}; read -r b; printf '{"scores": [9, 9]}\n{"scores": [1, 2]}\n'""");
        Assert.Equal([1, null], await grader.Ask(null, "a", "b"));
        Assert.Contains("more lines of scores than it was asked for", await grader.Failure());
    }

    [SlowTheory]
    [InlineData("texts", """{"prompt": "Grüß mich.", "bonus": 10}""", 22, 24)]
    [InlineData("messages", """{"prompt": [{"role": "user", "content": "Grüß mich."}], "bonus": 10}""", 22, 24)]
    [InlineData("stacked", """{"bonus": 10}""", 12, 14)]
    [InlineData("handed_on", """{"bonus": 10}""", 12, 14)]
    [InlineData("by_object", """{"bonus": 10}""", 12, 14)]
    [InlineData("awaited", null, 1, null)]
    [InlineData("by_ids", null, 1, 3)]
    public async Task A_function_for_trl_runs_unchanged(string function, string? row, int first, int? second)
    {
        using var grader = Function(function);
        var asked = new Candidates([new Turn(Role.User, "Grüß mich.") { Row = row }], ["ab", "äbcd"]) { Ids = new([], [[5], [5, 6, 7]]) };
        Assert.Equal([first, second], await grader.Score(asked, CancellationToken.None));
    }

    [Theory]
    [InlineData("absent", "has no function absent")]
    [InlineData("texts", "missing 1 required positional argument: 'bonus'")]
    public async Task A_function_that_fails_is_quoted(string function, string problem)
    {
        using var grader = Function(function);
        Assert.Contains(problem, await grader.Failure());
    }

    [Fact]
    public async Task With_ids_no_surplus_line_shifts_the_scores()
    {
        Needs.Posix("sh");
        const string Script = """
            while read -r line; do
              echo "$last"; echo '{"scores": [-1]}'; echo thinking
              last=$(printf '%s' "$line" | sed 's/.*"completions":."\([0-9]*\)".*"id":\([0-9]*\).*/{"scores": [\1], "id": \2}/')
              echo "$last"
            done
            """;
        using var grader = Asking.Open(new GraderRecipe { Program = Script, EchoId = true });
        for (var i = 50; i < 60; i++)
            Assert.Equal([i], await grader.Ask(null, $"{i}"));
    }

    [Fact]
    public async Task A_failure_names_its_row()
    {
        using var grader = Function("texts");
        Assert.EndsWith("it was grading the row with the prompt 'Grüß mich.'", await grader.Failure("""{"bonus": "soon"}"""));
    }

    private RegisteredGrader Program(string script, double timeout = 120)
    {
        Needs.Posix("sh");
        var program = $"echo >> starts; {script}";
        return Asking.Open(new GraderRecipe { Program = program, Directory = _folder.Path, Timeout = timeout });
    }

    private RegisteredGrader Function(string name)
    {
        Assert.SkipUnless(Environment.GetEnvironmentVariable("PATH")!.Split(Path.PathSeparator)
            .Any(folder => File.Exists(Path.Combine(folder, "python3"))), "there is no python3");
        File.WriteAllText(_folder.In("beside.py"), "ONE = 1");
        File.WriteAllText(_folder.In("rewards.py"), """
            from beside import ONE
            print("loading")
            def texts(prompts, completions, bonus, **kwargs):
                print("a note")
                return [len(p) + len(c) + b for p, c, b in zip(prompts, completions, bonus)]
            def messages(prompts, completions, bonus):
                return [len(p[-1]["content"]) + len(c[0]["content"]) + b for p, c, b in zip(prompts, completions, bonus)]
            async def awaited(completions, **kwargs):
                return [ONE, None]
            def by_ids(completion_ids, **kwargs):
                return [float(len(ids)) for ids in completion_ids]
            import argparse, functools, concurrent.futures
            argparse.ArgumentParser().parse_args()
            def size(text):
                return len(text)
            def pooled(completions, **kwargs):
                with concurrent.futures.ProcessPoolExecutor(1) as pool:
                    return list(pool.map(size, completions))
            def answers(completion_answers):
                return map(len, completion_answers)
            decorated = functools.wraps(answers)(lambda **given: answers(**given))
            def plus(column):
                return lambda inner: functools.wraps(inner)(
                    lambda **given: [a + b for a, b in zip(inner(**given), given.get(column, [0, 0]))])
            def sizes(strings):
                return map(len, strings)
            stacked = plus("bonus")(functools.wraps(sizes)(lambda completions, **rest: sizes(completions)))
            handed_on = plus("bonus")(answers)
            class Plus:
                def __init__(self, inner):
                    functools.update_wrapper(self, inner).inner = inner
                def __call__(self, **given):
                    return [a + b for a, b in zip(self.inner(**given), given["bonus"])]
            by_object = Plus(answers)
            def not_a_number(completions, **kwargs):
                return [float("nan")] * len(completions)
            """);
        return Asking.Open(new GraderRecipe { Python = $"rewards.py:{name}", Directory = _folder.Path });
    }
}
