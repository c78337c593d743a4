using System.Text.Json.Nodes;
using SelfJudge.SystemTests.Processes;
using SelfJudge.Tests.Shared;

namespace SelfJudge.SystemTests;

/// <summary>The pointwise judge and <c>align</c>, through the console.</summary>
public sealed class AlignTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_time_without_a_unit_is_refused_before_any_work()
    {
        var ended = await _folder.Client("align", "--model", "m", "--data", "d", "--time", "60", "--out", "run");
        Assert.Contains("--time 60: write a number with a unit", ended.Errors);
        Assert.False(Directory.Exists(_folder["run"]));
    }

    [Fact]
    public async Task A_layer_that_the_model_lacks_is_refused_before_any_work()
    {
        var ended = await _folder.Client("align", "--model", TestData.Path("llama"), "--data", Pairs(), "--out", "run",
            "--set", "stages.DPO.adapter.layers=[1,2]");

        Assert.Contains("stages.DPO.adapter.layers: the model has no layer 2", ended.Errors);
        Assert.False(Directory.Exists(_folder["run"]));
    }

    [SlowFact]
    public async Task Only_the_top_layers_are_adapted_and_a_continued_run_keeps_them()
    {
        _folder.Write("few.jsonl", [.. File.ReadLines(_folder[Pairs()]).Take(30)]);
        string[] sizes = [.. SmallRun.Set("stages.Self-Judge.steps=2", "sampling.max_new_tokens=6")];

        await Succeed(["align", "--model", TestData.Path("llama"), "--data", "few.jsonl", "--top-layers",
            "--out", "run", .. sizes]);
        await Succeed("align", "--model", "run", "--prompts", "few.jsonl", "--out", "next");

        var config = JsonNode.Parse(File.ReadAllText(_folder["run/adapter/adapter_config.json"]))!;
        Assert.Equal("[1]", config["layers_to_transform"]!.ToJsonString());
        var continued = File.ReadAllText(_folder["next/adapter/adapter_model.safetensors"]);
        Assert.Contains(".layers.1.", continued);
        Assert.DoesNotContain(".layers.0.", continued);
    }

    // This tokenizer has a token for the space before Yes and No, so the space belongs to the question.
    [Fact]
    public async Task Data_inspect_shows_what_a_pointwise_judge_reads() => Assert.Matches(@"Go away\.</s>\s*All instructions kept\? \n",
        await Succeed("data", "inspect", "--data", Pairs(), "--model", TestData.Path("llama"),
            "--judge-template", "instructions-pointwise"));

    [SlowTheory]
    [InlineData("gemma3", TemplateTraits.None)]
    [InlineData("gemma4", TemplateTraits.EmptyThought | TemplateTraits.DropsThoughts)]
    [InlineData("granite4", TemplateTraits.None)]
    [InlineData("lfm2", TemplateTraits.GenerationMarks | TemplateTraits.DropsThoughts)]
    [InlineData("ministral3", TemplateTraits.RefusesEmpty)]
    [InlineData("olmo3", TemplateTraits.LastEnding)]
    [InlineData("qwen3.5", TemplateTraits.OpenThought | TemplateTraits.DropsThoughts)]
    public async Task It_ends_on_each_family_with_its_kind_of_template(string family, TemplateTraits traits)
    {
        Directory.CreateDirectory(_folder["model"]);
        foreach (var file in Directory.GetFiles(TestData.Path($"families/{family}")))
            File.Copy(file, _folder[$"model/{Path.GetFileName(file)}"]);
        _folder.Write("model/chat_template.jinja", traits.Source());
        _folder.Write("few.jsonl", [.. File.ReadLines(_folder[Pairs()]).Take(60)]);
        Assert.Contains("The result is ", await Succeed(["align", "--model", "model", "--data", "few.jsonl", "--out", "run",
            .. SmallRun.Set("stages.Self-Judge.steps=2", "sampling.max_new_tokens=6", "evaluation.prompts=2")]));
    }

    [SlowFact, Trait("Tier", "Release")]
    public async Task A_planned_run_hands_over_a_model_that_remembers_its_form()
    {
        // All sizes are given, so that nothing depends on this machine's speed.
        string[] align = ["align", "--model", TestData.Path("llama"), "--data", Pairs(), "--time", "1h", .. SmallRun.Set(
            "stages.JSFT.epochs=3", "stages.JSFT.learning_rate=5e-3", "stages.DPO.epochs=0.2", "stages.Self-Judge.steps=3",
            "stages.Self-Judge.branch=0.5", "sampling.max_new_tokens=12", "model.max_length=128")];
        _folder.Write("planned.yaml", [await Succeed([.. align, "--print"])]);
        Assert.Contains("The result is the ", await Succeed([.. align, "--out", "run"]));
        var result = SmallRun.Result(_folder["run"]);
        Assert.True((double)result["judge_checks"]![0]!["accuracy"]! > 0.9);
        var chosen = $"run/stages/{result["handover"]!["model"]}";
        Assert.Equal(Adapter(chosen), Adapter("run/adapter"));

        // The printed recipe is the same run, also when it is killed on the way.
        await using (var first = _folder.StartClient("train", "planned.yaml", "--out", "again"))
        {
            await first.Until(() => Directory.Exists(_folder["again/stages/DPO"]), "the control");
            await first.Kill();
        }
        await Succeed("resume", "again");
        Assert.Equal(Adapter("run/stages/Self-Judge"), Adapter("again/stages/Self-Judge"));

        await Succeed("convert", "--model", "run", "--merge", "--out", "merged");
        await Succeed("convert", "--model", "run", "--format", "gguf", "--out", "run.gguf");
        await Succeed("runs", "prune", "run");
        foreach (var model in new[] { "run", "run/adapter", "merged", "run.gguf" })
            Assert.Matches(@"template hh-helpful-pointwise\n  grade a .*vote a\n",
                await Succeed("judge", "--model", model, "--prompt", "Say 7.", "--a", "Gladly, here it is.", "--b", "Go away."));
        await Succeed(["train", "self-judge-trial", "--model", "merged", "--data", Pairs(), "--out", "next",
            .. SmallRun.Set("stages.0.steps=1", "sampling.max_new_tokens=8")]);
        Assert.Contains("form: pointwise", File.ReadAllText(_folder["next/recipe.yaml"]));
    }

    [SlowFact]
    public async Task Jsft_trains_the_adapter_that_plan_has_planned_and_resumes_only_on_the_same_data()
    {
        string[] options = ["--model", TestData.Path("llama"), "--data", Pairs(), "--lora", "--judge-form", "pointwise", "--epochs", "0.3",
            .. SmallRun.Set("stages.JSFT.evaluate=false", "evaluation.prompts=1", "judge.held_out_pairs=2")];
        var planned = JsonNode.Parse(await Succeed(["plan", "--jsft", "--no-dry-run", "--json", .. options]))!["stages"]![0]!;
        Assert.Contains("revision 2, as the recipe names none", await Succeed(["jsft", .. options, "--out", "run"]));
        var made = SmallRun.Result(_folder["run"])["stages"]![0]!;
        Assert.Equal(((int)planned["steps"]!, (long)planned["trained"]!), ((int)made["model_step"]!, (long)made["trained_parameters"]!));
        Assert.NotEmpty(Adapter("run/adapter"));
        File.Delete(_folder["run/result.json"]);
        File.AppendAllLines(_folder["pairs.jsonl"], ["""{"prompt": "More.", "chosen": "Yes.", "rejected": "No."}"""]);
        Assert.Contains("pairs.jsonl has changed since the run began", (await _folder.Client("resume", "run")).Errors);
    }

    [SlowFact]
    public async Task The_demo_aligns_counts_its_labels_and_names_a_model()
    {
        string[] command = ["demo", "--model", TestData.Path("llama"), "--align", "--quick", "--out", "demo"];
        var printed = await Succeed(command);
        var figures = JsonNode.Parse(File.ReadAllText(_folder["demo/figures.json"]))!;
        // 16 pairs and 20, with a ninth more, of which 1 and 2 are plain; and 8 prompts of 4 samples.
        Assert.Equal(2 * (17 + 21) + 32, (int)figures["labels"]!);
        Assert.Contains($"model:  {_folder["demo/3-align/stages"]}", printed);
        Assert.DoesNotContain("chosen", File.ReadAllText(_folder["demo/data/prompts.jsonl"]));
        Assert.DoesNotContain("run 1-jsft", await Succeed(command));
        Assert.Contains("holds a demo with another", (await _folder.Client([.. command.Where(word => word != "--align")])).Errors);
    }

    private string Pairs() => _folder.Write("pairs.jsonl", Enumerable.Range(0, 300)
        .Select(i => $$"""{"prompt": "Say {{i}}.", "chosen": "Gladly, here it is.", "rejected": "Go away."}"""));

    private byte[] Adapter(string folder) => File.ReadAllBytes(_folder[$"{folder}/adapter_model.safetensors"]);

    private async Task<string> Succeed(params string[] command)
    {
        var ended = await _folder.Client(command);
        Assert.True(ended.ExitCode == 0, $"{ended}");
        return ended.Output;
    }
}
