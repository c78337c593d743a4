using SelfJudge.SystemTests.Processes;
using SelfJudge.Tests.Shared;

namespace SelfJudge.SystemTests;

public sealed class WorkersTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [SlowFact]
    public async Task A_run_of_revision_3_ends_with_the_same_weights_for_any_number_of_workers()
    {
        await File.WriteAllTextAsync(_folder["recipe.yaml"], """
            name: workers
            revision: 3
            deterministic: true
            data: {world_pairs: 100}
            model:
              dialogue_template: world
              init: {hidden_size: 64, intermediate_size: 176, layers: 2, heads: 4, key_value_heads: 2, max_positions: 256}
            judge: {templates: [world], form: pointwise}
            sampling: {max_new_tokens: 9}
            stages:
              - {name: JSFT, method: jsft, steps: 2, policy_examples: 6, judge_pairs: 6, learning_rate: 1e-3, evaluate: false}
              - {name: Judged, method: self-judge, from: JSFT, steps: 2, prompts: 5, samples: 4, learning_rate: 1e-3, evaluate: false}
            """);
        Assert.Equal(await Weights(workers: 1), await Weights(workers: 3));
    }

    private async Task<byte[]> Weights(int workers)
    {
        var run = await _folder.Client(["train", "recipe.yaml", "--workers", $"{workers}", "--out", $"run-{workers}", "--port", "0"]);
        Assert.True(run.ExitCode == 0, $"{run}");
        return await File.ReadAllBytesAsync(_folder[$"run-{workers}/final/model.safetensors"]);
    }
}
