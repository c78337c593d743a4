using System.Text.Json.Nodes;
using SelfJudge.SystemTests.Processes;
using SelfJudge.Tests.Shared;

namespace SelfJudge.SystemTests;

/// <summary>The oracle is PEFT's scale lora_alpha / r: strength X must give what X times the alpha gives.</summary>
public sealed class StrengthTests : IDisposable
{
    private static readonly string Model = TestData.Path("llama");
    private static readonly string[] Short = ["--template", "plain", "--max-new-tokens", "12"];

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("safetensors", "/model.safetensors")]
    [InlineData("gguf", "")]
    public async Task Merged_weights_are_those_of_a_multiplied_alpha(string format, string file)
    {
        async Task<byte[]> Merged(string into, params string[] model)
        {
            Directory.CreateDirectory(_folder[into]);
            await Succeed(["convert", "--format", format, "--out", $"{into}/m", "--model", .. model]);
            return File.ReadAllBytes(_folder[$"{into}/m{file}"]);
        }

        Assert.Equal(await Merged("a", Adapter(4), "--merge"), await Merged("b", Adapter(8), "--merge", "--strength", "0.5"));
        Assert.Equal(await Merged("c", Model), await Merged("d", Adapter(8), "--merge", "--strength", "0"));
    }

    [SlowFact]
    public async Task Answers_follow_the_strength_and_a_file_never_mixes_two()
    {
        _folder.Write("prompts.txt", "where does the dog live ?", "tell a story", "what is hot ?");
        string[] submit = ["submit", "prompts.txt", "--samples", "1", .. Short, "--model"];
        async Task<string> Answers(string file, params string[] model)
        {
            await Succeed([.. submit, .. model, "--out", file]);
            return string.Join('\n', File.ReadLines(_folder[file]).Select(line => JsonNode.Parse(line)!["completions"]));
        }

        var doubled = await Answers("2.jsonl", Adapter(8), "--strength", "2");
        await Succeed("convert", "--model", Adapter(8), "--strength", "2", "--out", "copy");
        Assert.Equal(await Answers("alpha.jsonl", Adapter(16)), doubled);
        Assert.Equal(await Answers("copy.jsonl", "copy/adapter"), doubled);
        Assert.NotEqual(await Answers("1.jsonl", Adapter(8)), doubled);
        await Answers("1.jsonl", Adapter(8), "--strength", "1");
        Assert.Equal(await Answers("base.jsonl", Model), await Answers("0.jsonl", Adapter(8), "--strength", "0"));
        foreach (var file in new[] { "0.jsonl", "2.jsonl" })
            Assert.Contains("another model, strength", (await _folder.Client([.. submit, Adapter(8), "--out", file])).Errors);
        Assert.Contains("3 of the ties are identical", await Succeed(["compare", Adapter(8), Adapter(16), "--strength", "0.5",
            "--strength-b", "0.25", "--prompts", "prompts.txt", "--grader", "regex:a", "--out", "both.jsonl", .. Short]));
    }

    [Fact]
    public async Task A_model_without_an_adapter_refuses_it()
    {
        string[][] commands = [["generate", "Hi", "--model"], ["chat", "--model"], ["serve", "--model"],
            ["convert", "--out", "x", "--model"], ["compare", "--out", "x.jsonl", Model]];
        foreach (var command in commands)
            Assert.Contains($"{Model} has none", (await _folder.Client([.. command, Model, "--strength", "1"])).Errors);
    }

    private string Adapter(int alpha)
    {
        const string Config = "adapter_config.json", Weights = "adapter_model.safetensors";
        var folder = Directory.CreateDirectory(_folder[$"alpha-{alpha}"]).FullName;
        var config = JsonNode.Parse(File.ReadAllText(TestData.Path($"adapter/{Config}")))!;
        config["lora_alpha"] = alpha;
        config["base_model_name_or_path"] = Model;
        File.WriteAllText(Path.Combine(folder, Config), config.ToJsonString());
        File.Copy(TestData.Path($"adapter/{Weights}"), Path.Combine(folder, Weights), overwrite: true);
        return folder;
    }

    private async Task<string> Succeed(params string[] arguments)
    {
        var ended = await _folder.Client(arguments);
        Assert.True(ended.ExitCode == 0, ended.ToString());
        return ended.Output;
    }
}
