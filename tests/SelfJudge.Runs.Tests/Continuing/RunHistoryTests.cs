using System.Text.Json;
using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Settings;
using SelfJudge.Runs.Continuing;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Logs;
using SelfJudge.Runs.Stages;
using SelfJudge.Runs.Teaching;
using SelfJudge.Runs.Tests.Stages;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Runs.Tests.Continuing;

public sealed class RunHistoryTests : IDisposable
{
    private static readonly Recipe Plain = TestRuns.SelfJudge() with
    {
        Revision = Revisions.Sixth,
        Stages = [TestRuns.SelfJudge(steps: 3).Stages[0] with { Prompts = 8 }],
    };

    private readonly TemporaryFolder _folder = new();

    private static StageRecipe Stage => Plain.Stages[0];

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Prompts_keep_their_side_and_unused_ones_come_first_while_the_file_grows()
    {
        var history = RunHistory.None;
        List<string> used = [];
        HashSet<string> heldOut = [];
        for (var day = 0; day < 3; day++)
        {
            File.WriteAllLines(_folder.In("p.txt"), Enumerable.Range(0, 1000 + 50 * day).Select(n => $"Story {n}"));
            var recipe = Plain with { Seed = (ulong)day, Data = new() { Pairs = _folder.In("p.txt") } };
            var run = Finished(day, recipe, history, echoes: 0);
            var data = DataCatalog.Load(recipe, run);
            for (var n = 0; n < 40; n++)
                new LabelBook(run).Add(new LabelQuestion($"{n}", "", 0, n, true, data.PromptOf(Stage, 4, n), [], []));
            Inheritance.Record(run, recipe, data);
            history = Inheritance.After(run, recipe);
            used.AddRange(Enumerable.Range(0, 64).Select(n => data.Prompt(n)[0].Content));
            heldOut.UnionWith(data.HeldOutPrompts.Select(prompt => prompt[0].Content));
            Assert.Equal((100 + 5 * day, heldOut.Count), (heldOut.Count, data.HeldOutPrompts.Count));
        }
        Assert.Distinct(used);
        Assert.Empty(used.Intersect(heldOut));
    }

    [Fact]
    public void A_world_goes_on_with_its_next_prompts()
    {
        var first = Finished(0, Plain, RunHistory.None, echoes: 0);
        var second = Finished(1, Plain, Inheritance.After(first, Plain), echoes: 0);
        Assert.Equal(DataCatalog.Load(Plain, first).Prompt(24), DataCatalog.Load(Plain, second).PromptOf(Stage, 1, 0));
    }

    [Theory]
    [InlineData(0.05, 3)]
    [InlineData(0.005, -1)]
    public void Echoes_add_up_over_ten_short_runs(double perDay, int firstAlarm)
    {
        var history = RunHistory.None;
        List<bool> alarms = [];
        for (var day = 0; day < 10; day++)
        {
            var run = Finished(day, Plain, history, day * perDay);
            alarms.Add(StoredWatch.OfLastStage(run, Plain).Drift is not null);
            history = Inheritance.After(run, Plain);
        }
        Assert.Equal(firstAlarm, alarms.IndexOf(true));
        Assert.Null(history.DriftOf(Plain with { Sampling = new() { MaxNewTokens = 500 } }).Baseline);
    }

    private RunFolder Finished(int day, Recipe recipe, RunHistory history, double echoes)
    {
        var run = new RunFolder(Directory.CreateDirectory(_folder.In($"day{day}")).FullName);
        history.Write(run);
        File.WriteAllLines(run.Metrics, Enumerable.Range(1, 3).Select(step =>
            $$"""{"run_step": {{step}}, "step": {{step}}, "stage": "{{Stage.Name}}", """
            + JsonSerializer.Serialize(DriftTests.Row(step, DriftWatch.Echoes, echoes).Values)[1..]));
        File.WriteAllText(run.Result, new RunResult
        {
            RunId = run.Name,
            Name = run.Name,
            Seed = recipe.Seed,
            TotalSeconds = 1,
            Stages = [new(Stage.Name, "self-judge", 1, 1, 1, 1, "", ModelStep: 3)],
            Triplets = TripletCounts.None,
            Recipe = RecipeFile.Render(recipe),
            Environment = new("cpu", 1, "", ""),
        }.ToJson());
        return run;
    }
}
