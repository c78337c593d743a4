using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Models;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Runs.Tests.Models;

public sealed class DataRecordTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly RunFolder _run;
    private readonly Recipe _recipe;

    public DataRecordTests()
    {
        _run = new RunFolder(_folder.In("run"));
        Directory.CreateDirectory(_run.Checkpoints);
        Directory.CreateDirectory(_folder.In("data"));
        foreach (var file in new[] { "data/a.jsonl", "data/b.jsonl", "prompts.jsonl", "judge.yaml" })
            File.WriteAllText(_folder.In(file), "first");
        _recipe = new Recipe
        {
            Data = new DataRecipe { Pairs = _folder.In("data"), Prompts = _folder.In("prompts.jsonl") },
            Judge = new JudgeRecipe { Templates = [_folder.In("judge.yaml")] },
        };
        DataRecord.Keep(_run, _recipe);
    }

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("data/a.jsonl", "other", "has changed")]
    [InlineData("data/b.jsonl", null, "is gone")]
    [InlineData("data/c.jsonl", "first", "is new")]
    [InlineData("prompts.jsonl", "other", "has changed")]
    [InlineData("judge.yaml", "other", "has changed")]
    public void A_run_that_has_learned_refuses_other_content_until_its_record_is_deleted(string file, string? content, string change)
    {
        Learn();
        DataRecord.Keep(_run, _recipe);
        File.Delete(_folder.In(file));
        if (content is not null)
            File.WriteAllText(_folder.In(file), content);
        Assert.StartsWith($"{_folder.In(file)} {change} since the run began",
            Assert.Throws<DataException>(() => DataRecord.Keep(_run, _recipe)).Message, StringComparison.Ordinal);
        File.Delete(_run.Data);
        Assert.Null(Record.Exception(() => DataRecord.Keep(_run, _recipe)));
    }

    [Fact]
    public void Data_may_be_mended_until_the_first_checkpoint()
    {
        File.WriteAllText(_folder.In("prompts.jsonl"), "mended");
        DataRecord.Keep(_run, _recipe);
        Learn();
        Assert.Null(Record.Exception(() => DataRecord.Keep(_run, _recipe)));
    }

    [Theory]
    [InlineData(false, 3)]
    [InlineData(true, 2)]
    public void A_run_goes_on_with_the_rows_that_it_began_with(bool isOfEarlierVersion, int rows)
    {
        File.WriteAllText(_folder.In("a.csv"), "prompt\na\n# b\nc");
        var recipe = new Recipe { Data = new DataRecipe { Pairs = _folder.In("a.csv") } };
        DataRecord.Keep(_run, recipe);
        if (isOfEarlierVersion)
            File.Delete(_run.DataReader);
        Learn();
        DataRecord.Keep(_run, recipe);
        Assert.Equal(rows, new FileTrainingData(DataRecord.AsBegun(_run, recipe).Data, 1).Report.Kept);
    }

    private void Learn() => File.WriteAllText(Path.Combine(_run.Checkpoints, "step-1.safetensors"), "");
}
