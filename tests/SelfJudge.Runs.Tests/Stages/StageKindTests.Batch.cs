using SelfJudge.Modeling.Learning.Objectives;
using SelfJudge.Preferences.Data.Tasks;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Judging;
using SelfJudge.Runs.Logs;
using SelfJudge.Runs.Stages;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Runs.Tests.Stages;

public sealed partial class StageKindTests
{
    [Fact]
    public async Task A_batch_answers_held_out_examples_without_learning_or_releasing_them()
    {
        var recipe = BatchAfterExamples("ROSE", "fern", "rose", "lily");
        await using var training = await StageTraining.Open("run", TestRuns.Request(recipe, Run.Path), "S", _host,
            new ChatJudges(), new DataCatalog(), 0, Assert.Fail);

        var mixed = training.Prepare(await Play(training, 1));
        var heldOut = training.Prepare(await Play(training, 2));

        Assert.Same(mixed.Batches[1].Triplets[0], Assert.Single(mixed.Fresh));
        Assert.Single(Assert.IsType<PreferenceObjective>(mixed.Objective).Pairs);
        Assert.Null(heldOut.Objective);
        Assert.Equal(2, heldOut.Batches.Count);
        var data = (ExampleData)DataCatalog.Load(recipe, Run);
        Assert.Equal(["A rose.", "A lily."], data.HeldOut.Select(example => example.Answer));
        Assert.Equal("A fern.", Assert.Single(data.Answers).Chosen);
    }

    private Recipe BatchAfterExamples(params string[] rows)
    {
        var earlier = Directory.CreateDirectory(Path.Combine(Run.Stages, "earlier")).FullName;
        foreach (var file in Directory.GetFiles(TestData.Path("llama")))
            File.Copy(file, Path.Combine(earlier, Path.GetFileName(file)));
        TaskLogs.Write(Run, [Example("rose", true), Example("lily", true), Example("fern", false)]);
        File.WriteAllLines(Run.BatchPrompts,
            rows.Select(row => $$"""{"turns": [{"role": "user", "content": "{{row}}"}]}"""));
        return new()
        {
            Task = new(),
            Model = new() { Path = TestData.Path("llama"), DialogueTemplate = "plain" },
            Judge = new() { Templates = [JudgeTemplate.HhHelpful.Name] },
            Continues = new()
            {
                Run = _folder.In("earlier"),
                Policy = "earlier",
                Stages = [new() { Name = "earlier", Method = StageMethod.Sft }],
            },
            Batch = new() { Name = "rows", Prompts = rows.Length, MaxNewTokens = 8 },
            Stages = [Stage(StageMethod.SelfJudge, steps: rows.Length / Prompts) with { From = "earlier" }],
        };

        static TaskExample Example(string plant, bool isHeldOut) =>
            new([new(Role.User, plant)], $"A {plant}.", "", null, isHeldOut);
    }
}
