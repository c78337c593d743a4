using SelfJudge.Preferences.Methods;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Logs;
using SelfJudge.Runs.Tests.Reporting;

namespace SelfJudge.Runs.Tests.Logs;

public sealed class BracketLogTests : IDisposable
{
    private readonly RunFolder _run = new(Directory.CreateTempSubdirectory("selfjudge-brackets-").FullName);

    public void Dispose() => Directory.Delete(_run.Path, recursive: true);

    [Theory]
    [InlineData(3, 12)]
    [InlineData(25, 100)]
    [InlineData(100_000, 104)]
    public void A_stage_keeps_about_a_hundred_prompts_however_long_it_is(int steps, int kept) => Assert.Equal(kept,
        Enumerable.Range(1, steps).Sum(step =>
            BracketLog.PromptsOf(new StageRecipe { Name = "s", Method = StageMethod.SelfJudge, Steps = steps, LearningRate = 1 }, step)));

    [Fact]
    public void A_resumed_run_drops_what_is_ahead_of_its_checkpoint_and_reads_back_the_rest()
    {
        using (var log = new BracketLog(_run, 0, isWritten: true))
            log.Write([Row(1), Row(2)]);
        File.AppendAllText(_run.Brackets, "{\"run_step\":3,\"sta");
        new BracketLog(_run, 1, isWritten: true).Dispose();
        Assert.Equivalent(Row(1).Bracket!.Matches, Assert.Single(BracketLog.Read(_run)).Bracket!.Matches);
    }

    [Fact]
    public void A_bracket_that_names_a_missing_sample_is_damage()
    {
        using (var log = new BracketLog(_run, 0, isWritten: true))
            log.Write([Row(1), Row(2) with { Samples = [new("a", 1, 0)] }]);
        Assert.StartsWith($"{_run.Brackets}:2: ", Assert.Throws<InvalidDataException>(() => BracketLog.Read(_run).ToList()).Message);
    }

    private static BracketRow Row(int step) => new(step, "s", step, 0, [new() { Role = "user", Content = "?" }],
        [.. "abcd".Select(c => new ShownSample($"{c}", c, 0))], HtmlReportTests.Bracket("?").Bracket);
}
