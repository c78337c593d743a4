using System.Text.Json.Nodes;
using SelfJudge.SystemTests.Processes;
using SelfJudge.Tests.Shared;

namespace SelfJudge.SystemTests;

/// <summary>A quantized GGUF file as the model of commands.</summary>
public sealed class QuantizedTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [SlowFact]
    public async Task An_adapter_learns_on_a_quantized_file_as_on_its_dequantized_weights()
    {
        await Succeed("convert", "--model", TestData.Path("llama"), "--format", "gguf", "--dtype", "q8_0", "--out", "small.gguf");
        await Succeed("convert", "--model", "small.gguf", "--out", "widened");
        var pairs = _folder.Write("pairs.jsonl", Enumerable.Range(0, 30)
            .Select(i => $$"""{"prompt": "Who is {{i}}?", "chosen": "It is a little girl.", "rejected": "No dog."}"""));
        var recipe = _folder.Write("dpo.yaml", "data: {pairs: pairs.jsonl}", "model: {path: small.gguf}",
            "stages: [{name: DPO, method: dpo, steps: 4, prompts: 4, learning_rate: 1e-2, evaluate: false}]");

        var refused = await Client("train", recipe, "--out", "whole");
        Assert.Equal(1, refused.ExitCode);
        Assert.False(Directory.Exists(_folder["whole"]));
        var advice = refused.Errors[(refused.Errors.IndexOf("--set '", StringComparison.Ordinal) + "--set '".Length)..].TrimEnd('\n', '\'');

        var margins = new List<double>();
        foreach (var (model, run) in new[] { ("small.gguf", "quantized"), ("widened", "plain") })
        {
            await Succeed("train", recipe, "--model", model, "--set", advice, "--out", run);
            await Succeed("score", "--model", run, "--data", pairs, "--out", "scores.jsonl");
            margins.Add((double)JsonNode.Parse(File.ReadLines(_folder["scores.jsonl"]).Last())!["mean"]!["margin"]!);
        }
        Assert.True(margins[0] > 1, $"the margin is {margins[0]}");
        Assert.Equal(margins[1], margins[0], 1e-2);
        Assert.Contains("quantized, ", (await Succeed("plan", "--recipe", recipe, "--set", advice)).Output);
    }

    private Task<Ended> Client(params string[] arguments) =>
        ConsoleProcess.Run("env", _folder.Path, [$"XDG_DATA_HOME={_folder["data"]}", Programs.DotNet, "exec", Programs.Client,
            .. arguments]);

    private async Task<Ended> Succeed(params string[] arguments)
    {
        var ended = await Client(arguments);
        Assert.True(ended.ExitCode == 0, ended.ToString());
        return ended;
    }
}
