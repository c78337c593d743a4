using System.Text.Json;
using SelfJudge.SystemTests.Processes;
using SelfJudge.Tests.Shared;

namespace SelfJudge.SystemTests;

public sealed class StoredRunTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_run_that_a_released_version_began_ends_with_the_losses_of_that_version()
    {
        Directory.CreateDirectory(_folder["run"]);
        foreach (var file in Directory.GetFiles(TestData.Path("stored/format-1/begun")))
            File.Copy(file, _folder[$"run/{Path.GetFileName(file)}"]);
        var ended = await _folder.Client("resume", "run");
        Assert.True(ended.ExitCode == 0, $"{ended}");
        // With another number of workers than two, gradients are added in another order.
        Assert.Equal(Losses(TestData.Path("stored/format-1/metrics.jsonl")), Losses(_folder["run/metrics.jsonl"]),
            (expected, actual) => Math.Abs(expected - actual) < (Environment.ProcessorCount == 2 ? 1e-6 : 1e-3));
        Assert.Equal(File.ReadAllText(TestData.Path("stored/format-1/begun/recipe.yaml")), File.ReadAllText(_folder["run/recipe.yaml"]));
    }

    private static List<double> Losses(string file)
    {
        List<double> losses = [.. File.ReadLines(file).SelectMany(line => JsonElement.Parse(line).EnumerateObject())
            .Where(figure => figure.Name == "loss").Select(figure => figure.Value.GetDouble())];
        Assert.Equal(20, losses.Count);
        return losses;
    }
}
