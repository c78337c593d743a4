using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using SelfJudge.SystemTests.Processes;
using SelfJudge.Tests.Shared;

namespace SelfJudge.SystemTests;

/// <summary>
/// The manual's commands, typed into a shell with a checkpoint and data of <c>tests/data</c>. Stand-ins download and build, and the chat
/// model is a server of the test. They take some minutes, so run them by <c>-explicit only</c>.
/// </summary>
public sealed partial class ManualTests : IDisposable
{
    private const string PapersMethod = "docs/howto/reproduce.md";
    private const string MakesRun = "selfjudge train --recipe dpo-lora --model MODEL --data pairs.jsonl --out run";

    private static readonly string Model = TestData.Path("llama"), Pairs = TestData.Path("preferences/hh.jsonl.gz");
    private static readonly string Samples = Path.Combine(TestData.RepositoryRoot(), "samples");

    private readonly TemporaryFolder _folder = new();

    public static TheoryData<string> HowToPages =>
        [.. Manual.HowToPages.Where(page => page != PapersMethod && Runnable(page).Count > 0).Except(SheetPages)];

    public void Dispose() => _folder.Dispose();

    [SlowFact]
    public async Task The_sample_grader_leads_from_a_checkpoint_to_a_merged_model_that_is_compared_on_prompts_it_never_saw()
    {
        await Open().Type([$"cp '{Samples}'/PythonGrader/*.py .",
            .. Manual.Commands("samples/PythonGrader/README.md").Select(command =>
                command.StartsWith("selfjudge train", StringComparison.Ordinal) ? $"{command} --set stages.0.steps=3" : command)]);
        Assert.Empty(File.ReadLines(_folder["train.jsonl"]).Intersect(File.ReadLines(_folder["test.jsonl"])));
        Assert.Equal(File.ReadLines(_folder["test.jsonl"]).Count() + 1, File.ReadLines(_folder["compared.jsonl"]).Count());
        Assert.True(File.Exists(_folder["merged/model.safetensors"]));
    }

    [SlowFact]
    public async Task The_papers_steps_lead_from_a_checkpoint_to_an_aligned_model_and_its_answers()
    {
        const int Prompts = 20;
        await using var chat = await ChatServer.PreferringLonger();
        var onSmallModel = Manual.Commands(PapersMethod)
            .SkipWhile(command => !command.StartsWith("curl", StringComparison.Ordinal))
            .TakeWhile(command => !command.StartsWith("selfjudge reproduce", StringComparison.Ordinal));
        var output = await Open().Type([$"cp -r '{Model}' model", .. onSmallModel
            .Select(command => command.Replace("https://HOST/v1", chat.Address, StringComparison.Ordinal))]);
        Assert.True(File.Exists(_folder["run/report.html"]));
        Assert.Equal(Enumerable.Range(0, Prompts), File.ReadLines(_folder["answers.jsonl"]).Select(l => (int)JsonNode.Parse(l)!["index"]!));
        Assert.Equal(Prompts + 1, File.ReadLines(_folder["compared.jsonl"]).Count());
        Assert.NotEmpty(chat.Requests);
        // What the page says of the scores: from the adapter the same to the last bit, from the merged model nearly.
        var differences = Difference().Matches(output).Select(m => double.Parse(m.Groups[1].Value)).ToList();
        Assert.Equal(2, differences.Count);
        Assert.Equal(0, differences[0]);
        Assert.InRange(differences[1], 0, 1e-3);
    }

    [SlowTheory]
    [MemberData(nameof(HowToPages))]
    public async Task A_how_to_pages_commands_succeed_at_a_small_size(string page)
    {
        var shell = Open();
        _folder.Write("prompts.jsonl", Enumerable.Range(1, 40).Select(i =>
            $$"""{"prompt": "Count to {{i}}", "answer": {{i}}, "topic": "dog", "max_words": 9, """
            + """ "instruction_id_list": ["punctuation:no_comma"], "kwargs": [{}]}"""));
        _folder.Write("check.py", "import json, sys", "for line in sys.stdin:",
            "    print(json.dumps({'scores': [len(text) for text in json.loads(line)['completions']]}), flush=True)");
        await shell.Type([
            "mkdir -p path/to", $"for name in MODEL jsft path/to/model path/to/other-model; do cp -r '{Model}' $name; done",
            $"zcat '{Pairs}' | tee hh.jsonl > pairs.jsonl", $"cp '{Samples}/PythonGrader/rewards.py' .",
            .. Runnable(page).Prepend(Runnable(page).Exists(ReadsRun().IsMatch) ? MakesRun : "true").Select(Shrunken).Select(Checked),
        ]);
    }

    [SlowFact]
    public async Task The_pages_on_clusters_and_batches_lead_to_an_answer_for_every_prompt()
    {
        _folder.Write("prompts.jsonl", Enumerable.Range(1, 5).Select(i => $$"""{"prompt": "Count to {{i}}"}"""));
        var batch = Manual.Commands("docs/howto/batches.md").Take(3).Select(line => Shrunken(line).Replace("BATCH", "$batch")).ToList();
        var printed = await Open().Type($"cp -r '{Model}' MODEL", "trap 'selfjudge cluster down' EXIT",
            Manual.Commands("docs/howto/cluster.md")[0].Replace("--open", "--port 0"), $"batch=$({batch[0]})", batch[1], batch[2]);
        Assert.Contains("starting coordinator, host-0 on cpu, host-1 on cpu", printed);
        Assert.Equal(Enumerable.Range(0, 5), File.ReadLines(_folder["answers.jsonl"]).Select(l => (int)JsonNode.Parse(l)!["index"]!));
    }

    // A command must also leave what it names, and a run its report.
    private static string Checked(string command) => Output().Match(command) is not { Success: true, Groups: [_, var output] } ? command
        : $"{command}; test -s {output}; test ! -e {output}/run.json -o -s {output}/report.html";

    // The others are parsed by the console's own tests.
    private static List<string> Runnable(string page) =>
        [.. Manual.Commands(page).Where(command => Typed().IsMatch(command) && !NeedsMore().IsMatch(command))];

    // A page's commands are examples, and several may write to one folder.
    private static string Shrunken(string command) =>
        (Output().Match(command) is { Success: true } output ? $"rm -rf {output.Groups[1].Value}; " : "")
        + Time().Replace(command, "--time 20s").Replace(" PAIRS", " pairs.jsonl", StringComparison.Ordinal) + command.Split(' ') switch
        {
            [_, "train", "--recipe", "ipo", ..] => " --set stages.0.steps=2 --set stages.1.steps=2 --set evaluation.prompts=4",
            [_, "train", "--recipe", "dpo-lora", ..] => " --set evaluation.prompts=4 --set sampling.max_new_tokens=8",
            [_, "train", "--recipe", "grpo-lora", ..] => " --set stages.0.steps=2 --set evaluation.prompts=4",
            [_, "generate" or "submit" or "compare", ..] => " --max-new-tokens 8",
            _ => "",
        };

    private Shell Open()
    {
        var shell = new Shell(_folder);
        shell.StandIn("hf", $"cp -r '{Model}' model");
        shell.StandIn("curl", $"cp '{Pairs}' hh.jsonl.gz");
        shell.StandIn("dotnet", "exit 0");
        return shell;
    }

    [GeneratedRegex(@"(^|\| )selfjudge ")]
    private static partial Regex Typed();

    // A server that does not end, a cluster, a download, a card, a person, a chat model, a file of the reader's, or more than a minute.
    [GeneratedRegex(@"selfjudge (serve|ui|silo|cluster|chat|demo|reproduce|evaluate|watch|results|runs|data export)\b|--cluster"
        + @"|--detach|HuggingFace|https:|cuda:|--teacher|--model \S+\.gguf|feedback|--print|--recipe mine")]
    private static partial Regex NeedsMore();

    [GeneratedRegex("(--model|compare) run ")]
    private static partial Regex ReadsRun();

    [GeneratedRegex(@"--out (\S+)")]
    private static partial Regex Output();

    [GeneratedRegex(@"--time \S+")]
    private static partial Regex Time();

    [GeneratedRegex("largest difference from them is ([^ ]+) under the policy")]
    private static partial Regex Difference();
}
