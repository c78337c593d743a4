using System.Runtime.Intrinsics.X86;
using System.Text.Json;
using SelfJudge.SystemTests.Processes;
using SelfJudge.Tests.Shared;

namespace SelfJudge.SystemTests;

public sealed class EightBitTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [SlowFact]
    public async Task A_run_says_how_far_its_sampler_lies_from_its_trainer_and_the_doctor_finds_that_fit()
    {
        Assert.SkipUnless(Avx2.IsSupported, "this processor has no AVX2");
        await File.WriteAllTextAsync(_folder["recipe.yaml"], """
            name: eight
            data: {world_pairs: 100}
            model:
              dialogue_template: world
              init: {hidden_size: 32, intermediate_size: 64, layers: 2, heads: 4, key_value_heads: 2, max_positions: 256}
            judge: {templates: [world]}
            sampling: {max_new_tokens: 9}
            stages:
              - {name: Judged, method: self-judge, adapter: {r: 4}, steps: 2, prompts: 4, learning_rate: 1e-3, evaluate: false}
            """);
        var run = await _folder.Client(["train", "recipe.yaml", "--dtype", "int8", "--workers", "1", "--out", "run", "--port", "0"]);
        Assert.True(run.ExitCode == 0, $"{run}");
        var gaps = File.ReadLines(_folder["run/metrics.jsonl"])
            .Select(line => JsonElement.Parse(line).GetProperty("sampling/logp_difference").GetDouble()).ToList();
        Assert.Equal(2, gaps.Count);
        Assert.All(gaps, gap => Assert.InRange(gap, 1e-5, 0.01));
        Assert.EndsWith("cpu is fit.\n", (await _folder.Client(["doctor", "--dtype", "int8"])).Output);
    }
}
