using System.Text.Json.Nodes;
using SelfJudge.SystemTests.Processes;
using SelfJudge.Tests.Shared;

namespace SelfJudge.SystemTests;

public sealed class HubTests
{
    [SlowFact]
    public async Task A_model_of_the_hub_is_trained_on_its_data_and_a_checkpoint_is_named_as_an_adapter()
    {
        using var folder = new TemporaryFolder();
        await using var hub = await HubServer.Start();
        hub.Files["datasets/org/hh/base/train.jsonl.gz"] = File.ReadAllBytes(TestData.Path("preferences/hh.jsonl.gz"));
        var recipe = folder.Write("dpo.yaml", "judge: {templates: [hh-helpful], held_out_pairs: 2}",
            "stages: [{name: DPO, method: dpo, adapter: {r: 2}, steps: 2, prompts: 2, learning_rate: 1e-2, evaluate: false}]");
        await Succeed("train", recipe, "--model", "org/llama", "--data", "org/hh/base", "--out", "run");
        await Succeed("convert", "--model", "org/llama", "--adapter", "run/checkpoints/step-2", "--merge", "--out", "of-checkpoint");
        var config = JsonNode.Parse(File.ReadAllText(folder["run/adapter/adapter_config.json"]))!;
        Assert.Equal(("org/llama", HubServer.Commit), ($"{config["base_model_name_or_path"]}", $"{config["revision"]}"));
        Assert.Contains("\nbase_model: org/llama\n", File.ReadAllText(folder["run/adapter/README.md"]));
        Assert.DoesNotContain(folder["home"], File.ReadAllText(folder["run/adapter/README.md"]));
        // On another machine the base model is downloaded at that commit, whatever the branch has become.
        Directory.Delete(folder["home"], recursive: true);
        hub.Refusal = path => path.EndsWith("org/llama/revision/main", StringComparison.Ordinal) ? (404, []) : null;
        await Succeed("convert", "--model", "run/adapter", "--merge", "--out", "of-adapter");
        Assert.Equal(File.ReadAllBytes(folder["of-adapter/model.safetensors"]),
            File.ReadAllBytes(folder["of-checkpoint/model.safetensors"]));

        hub.Files["datasets/google/IFEval/ifeval_input_data.jsonl"] =
            """{"key": 1, "prompt": "Hi", "instruction_id_list": ["punctuation:no_comma"], "kwargs": [{"relation": null}]}"""u8.ToArray();
        Assert.Matches("prompt-level strict +1.0000",
            await Succeed("evaluate", "ifeval", "--answers", folder.Write("answers.jsonl", """{"prompt": "Hi", "response": "Hello"}""")));

        async Task<string> Succeed(params string[] command)
        {
            var ended = await ConsoleProcess.Run("env", folder.Path, ["HF_HUB_OFFLINE=", "HF_HUB_CACHE=", "HF_TOKEN=",
                "TRANSFORMERS_OFFLINE=", "HF_DATASETS_OFFLINE=",
                $"HF_HOME={folder["home"]}", $"HF_ENDPOINT={hub.Address}", Programs.DotNet, "exec", Programs.Client, .. command]);
            Assert.True(ended.ExitCode == 0, $"{ended}");
            return ended.Output;
        }
    }
}
