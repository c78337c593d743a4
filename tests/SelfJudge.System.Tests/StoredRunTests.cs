using System.Text.Json;
using SelfJudge.SystemTests.Processes;
using SelfJudge.Tests.Shared;

namespace SelfJudge.SystemTests;

public sealed class StoredRunTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    // Format 0 was computed by other kernels, and with another number of workers than two, gradients are added in another order.
    [SlowTheory]
    [InlineData("format-0", 1e-4)]
    [InlineData("format-1", 1e-6)]
    [InlineData("version-0.2.0", 1e-6)]
    public async Task A_run_that_a_released_version_began_ends_with_the_losses_of_that_version(string format, double tolerance)
    {
        var begun = TestData.Path($"stored/{format}/begun");
        foreach (var file in Directory.GetFiles(begun, "*", SearchOption.AllDirectories))
        {
            var copy = _folder[$"run/{Path.GetRelativePath(begun, file)}"];
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy);
        }
        await Succeed("resume", "run");
        Assert.Equal(Losses(TestData.Path($"stored/{format}/metrics.jsonl")), Losses(_folder["run/metrics.jsonl"]),
            (expected, actual) => Math.Abs(expected - actual) < (Environment.ProcessorCount == 2 ? tolerance : 1e-3));
        Assert.Equal(File.ReadAllText(Path.Combine(begun, "recipe.yaml")), File.ReadAllText(_folder["run/recipe.yaml"]));
        if (format != "format-0")
            return;
        // No step before the checkpoint was made again: their times are the old ones.
        static IEnumerable<double> Times(string file) =>
            File.ReadLines(file).Take(17).Select(line => JsonElement.Parse(line).GetProperty("step_time").GetDouble());
        Assert.Equal(Times(Path.Combine(begun, "metrics.jsonl")), Times(_folder["run/metrics.jsonl"]));
        // That version took such names, and left an adapter that was trained on in final/.
        Directory.Move(_folder["run/adapter"], _folder["run/final"]);
        File.WriteAllText(_folder["run/recipe.yaml"],
            File.ReadAllText(_folder["run/recipe.yaml"]).Replace("name: stored", "name: a/b", StringComparison.Ordinal));
        await Succeed("show", "run");
        await Succeed("generate", "what is hot ?", "--model", "run");
        await Succeed("convert", "--model", "run", "--merge", "--dtype", "BF16", "--max-shard-size", "9000", "--out", "merged");
        Assert.True(File.Exists(_folder["merged/model.safetensors.index.json"]));
        Assert.Contains("judge: ./merged", (await Succeed("recipes", "validate", "smoke", "--set", "evaluation.judge=merged")).Output);
    }

    [SlowFact]
    public async Task A_recipe_as_the_first_release_wrote_it_trains_beside_its_log()
    {
        Directory.CreateDirectory(_folder["run"]);
        _folder.Write("run/log.txt", "mine");
        var ended = await Succeed("train", TestData.Path("stored/format-0/begun/recipe.yaml"), "--set", "stages.SFT.schedule=Cosine",
            "--out", "run");
        Assert.Contains("ignored, because the stage's method does not use it: stages[0].", ended.Errors);

        // Pruned, it still has its adapter and the model below that; deleted, only the log is left.
        Assert.Contains("would free", (await Succeed("runs", "delete", "run", "--dry-run")).Output);
        await Succeed("runs", "prune", "run");
        Assert.False(Directory.Exists(_folder["run/checkpoints"]));
        await Succeed("convert", "--model", "run", "--merge", "--out", "merged");
        var shown = JsonElement.Parse((await Succeed("show", "run", "--json")).Output);
        Assert.Equal("completed stored", $"{shown.GetProperty("state")} {shown.GetProperty("result").GetProperty("name")}");
        await Succeed("runs", "delete", "run");
        Assert.Single(Directory.GetFileSystemEntries(_folder["run"]));
        Assert.Equal("mine\n", File.ReadAllText(_folder["run/log.txt"]));
    }

    private async Task<Ended> Succeed(params string[] command)
    {
        var ended = await _folder.Client(command);
        Assert.True(ended.ExitCode == 0, $"{ended}");
        return ended;
    }

    private static List<double> Losses(string file)
    {
        List<double> losses = [.. File.ReadLines(file).SelectMany(line => JsonElement.Parse(line).EnumerateObject())
            .Where(figure => figure.Name == "loss").Select(figure => figure.Value.GetDouble())];
        Assert.Equal(20, losses.Count);
        return losses;
    }
}
