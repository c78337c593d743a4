using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using SelfJudge.Tests.Shared;

namespace SelfJudge.SystemTests;

// What passes from one run to the next.
public sealed partial class LearningBatchTests
{
    private const string ToolTemplate = "additional_chat_templates/tool_use.jinja";

    private static readonly string[] Teacher = ["--teacher", "regex:e", "--labels", "8"];

    [SlowTheory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_line_of_runs_repeats_no_prompt_and_measures_on_none_that_it_learned(bool hasRecords)
    {
        string[] brief = ["--set", "stages.0.steps=2", "--set", "evaluation.prompts=50"];
        await Succeed(["align", "--model", TestData.Path("llama"), "--prompts", Stories(100), "--out", "one",
            .. Teacher, .. SmallRun.Set("stages.0.steps=4", "sampling.max_new_tokens=10")]);
        Forget("one");
        await Succeed(["align", "--model", "one", "--out", "two", .. Teacher, .. brief]);
        Forget("two");
        await Succeed(["align", "--model", "two", "--prompts", Stories(120), "--out", "three", .. brief]);

        var learned = new[] { "one", "two", "three" }.SelectMany(run => Rows($"{run}/tournaments.jsonl"))
            .Select(row => $"{row["prompt"]![0]!["content"]}").ToList();
        var measured = Rows("three/answers.jsonl").Select(row => $"{row["question"]}").ToHashSet();
        Assert.Multiple(
            () => Assert.Equal(64, learned.Distinct().Count()),
            () => Assert.Empty(measured.Intersect(learned)),
            () => Assert.InRange(measured.Count, 12, 20));

        // Version 0.4.0 wrote neither file.
        void Forget(string run)
        {
            foreach (var file in hasRecords ? [] : new[] { "history.json", "used-prompts.json" })
                File.Delete(_folder[$"{run}/{file}"]);
        }
    }

    [SlowFact]
    public async Task A_short_batch_that_drifts_leaves_the_model_that_it_got()
    {
        await Succeed(SmallRun.Train("run", "--set", "stages.Self-Judge.stop_on_drift=true"));
        // Below this baseline, any samples have lost their variety.
        _folder.Write("run/metrics.jsonl", File.ReadAllLines(_folder["run/metrics.jsonl"])
            .Select(row => Regex.Replace(row, "(?<=distinct_ratio\":)[0-9.]+", "9")));
        _folder.Write("p.txt", Enumerable.Repeat("what is hot ?", 24));

        var said = await Succeed("submit", "p.txt", "--model", "run", "--learn", "next");

        Assert.Contains("the model of step 0 answers the rest. Check the answers of rows 9 to 24", said);
        Assert.Equal(Hashes("run")[Weights], Hashes("next")[Weights]);
    }

    [SlowFact]
    public async Task A_tool_template_survives_training_continuing_and_converting()
    {
        CopyModel("model");
        Directory.CreateDirectory(_folder["model/additional_chat_templates"]);
        _folder.Write("model/chat_template.jinja", "{% for m in messages %}{{ m.content }}</s>{% endfor %}");
        _folder.Write($"model/{ToolTemplate}", "tools {% for m in messages %}{{ m.content }}</s>{% endfor %}");
        await Succeed(Graded("model", "run", "stages.0.adapter=null"));
        await Succeed("submit", "stories.txt", "--model", "run", "--learn", "next");
        await Succeed("convert", "--model", "next", "--out", "copy");
        Assert.All(["run/final", "next/stages/run", "next/final", "copy"],
            model => Assert.Equal(Hashes("model")[ToolTemplate], Hashes(model).GetValueOrDefault(ToolTemplate)));
    }

    [SlowFact]
    public async Task A_run_finds_the_model_that_has_moved_with_it_and_takes_no_other()
    {
        CopyModel("project/model");
        await Succeed(Graded("project/model", "project/runs/one", "model.dialogue_template=plain"));
        Directory.Move(_folder["project"], _folder["moved"]);
        await Succeed("submit", "stories.txt", "--model", "moved/runs/one", "--learn", "moved/two");
        await Succeed("generate", "Hi", "--model", "moved/runs/one/adapter", "--max-new-tokens", "2");

        var weights = Directory.GetFiles(_folder["moved/model"], "*.safetensors")[0];
        File.WriteAllBytes(weights, [.. File.ReadAllBytes(weights)[..^4], 0, 0, 0, 0]);
        await Refused("put it back", "generate", "Hi", "--model", "moved/runs/one");
    }

    [SlowFact]
    public async Task A_recipe_that_names_no_form_is_judged_by_its_models_probe()
    {
        await Align("run", "--data", Pairs("pairs.jsonl", 20));
        await Succeed("convert", "--model", "run", "--merge", "--out", "merged");
        await Succeed(["train", "self-judge-lora", "--model", "merged", "--data", Stories(9), "--out", "next",
            .. SmallRun.Set("stages.0.steps=1", "stages.0.prompts=2", "sampling.max_new_tokens=6")]);
        Assert.Equal(Preference("run"), Preference("next/adapter"));

        string Preference(string model) =>
            $"{JsonNode.Parse(File.ReadAllText(_folder[$"{model}/probe.json"]))!["preference"]!.AsObject()}";
    }

    private string Stories(int count) =>
        _folder.Write("stories.txt", Enumerable.Range(0, count).Select(n => $"Tell story {n}"));

    private string[] Graded(string model, string run, string setting) =>
        ["align", "--model", model, "--prompts", Stories(9), "--grader", "regex:e", "--out", run,
            .. SmallRun.Set("stages.0.steps=1", "sampling.max_new_tokens=6", setting)];

    private void CopyModel(string to)
    {
        Directory.CreateDirectory(_folder[to]);
        foreach (var file in Directory.GetFiles(TestData.Path("llama")))
            File.Copy(file, _folder[$"{to}/{Path.GetFileName(file)}"]);
    }
}
