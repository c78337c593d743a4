using System.Text;
using System.Text.Json;
using SelfJudge.Answering.Answers;
using SelfJudge.Answering.Models;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Tournaments;

namespace SelfJudge.Answering.Tests.Answers;

/// <summary>What goes into a batch, and what comes out.</summary>
public sealed class AnswerFileTests : IDisposable
{
    private const string Job = "0123456789abcdef";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory();

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData("Why, then?\n\n[urgent] How?\n", null)]
    [InlineData("\uFEFFid,Prompt\r\n1,\"Why, then?\"\r\n2,[urgent] How?", null)]
    [InlineData("id;question\n1;Why, then?\n2;[urgent] How?\n", "prompt=question")]
    [InlineData("""[{"prompt": "Why, then?"}, {"messages": [{"role": "user", "content": "[urgent] How?"}]}]""", null)]
    public async Task A_pipe_is_read_in_the_format_that_its_content_has(string content, string? columns)
    {
        using var stream = new MemoryStream(Encoding.UTF8.GetBytes(content));
        using var file = await PromptFile.Receive(stream, "stdin", columns is null ? null : ColumnPaths.Parse(columns), default);

        Assert.Equal(["Why, then?", "[urgent] How?"], file.Read(SubmittedModel.Of([])).Select(prompt => prompt.Turns.Single().Content));
    }

    [Theory]
    [InlineData("answers.csv", "\"'=1+1,")]
    [InlineData("answers.jsonl", "\"=1+1,")]
    public async Task A_short_file_that_was_cut_at_any_byte_is_continued_to_the_same_file(string name, string stored)
    {
        var path = Path.Combine(_folder.FullName, name);
        var prompts = Enumerable.Range(0, 2).Select(index => JsonSerializer.SerializeToElement(new { index, prompt = "ä\nb", answer = -2 }))
            .Select(row => new BatchPrompt([], null) { Columns = row }).ToList();
        var whole = await Complete();

        Assert.Contains(stored, File.ReadAllText(path));
        Assert.Equal(Enumerable.Repeat("=1+1,\n\"é\"", 2),
            PreferenceFiles.ReadRows(path, row => row.GetProperty("model_answer").GetString()!));
        Assert.NotEqual(AnswerForm.Full, AnswerFile.FormOf(path, isShort: false));
        for (var length = 0; length <= whole.Length; length++)
        {
            File.WriteAllBytes(path, whole[..length]);
            Assert.Equal(whole, await Complete());
        }

        async Task<byte[]> Complete()
        {
            var file = await AnswerFile.Of(path, AnswerFile.FormOf(path, isShort: true), prompts.ToAsyncEnumerable());
            var done = 0;
            foreach (var line in file.Lines(() => file.Before(prompts[done])))
                Assert.True(file.IsAnswer(line, prompts[done], Job) && !file.IsAnswer(line, prompts[done++], "another"));
            await using (var lines = file.Append())
                foreach (var prompt in prompts.Skip(done))
                    await lines.WriteLineAsync(file.LineOf(prompt, Result("=1+1,\n\"é\"")));
            return File.ReadAllBytes(path);
        }
    }

    [Theory]
    [InlineData(15, 1.0, "keeps its verdict in only 50 %")]
    [InlineData(30, 0.05, "cannot judge")]
    [InlineData(24, 1.0, null)]
    public void Thirty_matches_tell_a_coin_from_a_judge(int consistent, double mass, string? warning)
    {
        var tally = new AnswerTally();
        JudgeProbabilities first = new(0.7 * mass, 0.3 * mass), second = new(0.2 * mass, 0.8 * mass);

        for (var i = 0; i < 30; i++)
            tally.Add(Result("", MatchResult.Of(new Match(0, 0, 1, 0, Verdict.Of([new(null, first, i < consistent ? second : first)])))));

        Assert.Equal(warning is null, tally.Warning() is null);
        Assert.Contains(warning ?? "", tally.Warning() ?? "", StringComparison.Ordinal);
    }

    [Fact]
    public void The_summary_counts_the_winners_that_were_cut_off()
    {
        var tally = new AnswerTally();
        var result = Result("a") with { Completions = [new("a", 1, FinishReason.Stop, 1, 0), new("b", 2, FinishReason.Length, 9, 0)] };
        tally.Add(result);
        Assert.DoesNotContain(tally.Lines(), line => line.StartsWith("cut off", StringComparison.Ordinal));

        tally.Add(result with { Winner = 1 });
        Assert.Contains(tally.Lines(), line => line.StartsWith("cut off: 1 of 2 answers", StringComparison.Ordinal));
    }

    private static PromptResult Result(string answer, params MatchResult[] matches) =>
        new(0, Job, [], answer, 0, [new CompletionResult(answer, 1, FinishReason.Stop, 1, 0)], [0], matches);
}
