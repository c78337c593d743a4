using System.Buffers.Binary;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using SelfJudge.SystemTests.Processes;
using SelfJudge.Tests.Shared;

namespace SelfJudge.SystemTests;

/// <summary>A model that brings a dialogue template of its own: ChatML, whose tokens stand behind its vocabulary.</summary>
public sealed class ChatTemplateTests : IDisposable
{
    private const string ChatMl = "{% for message in messages %}{{ '<|im_start|>' + ";

    private static readonly string[] Added = ["<|im_start|>", "<|im_end|>"];

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    /// <summary>The loss of a step is what an independent model has on the tokens that an independent mask marks, see
    /// <c>tests/data/make/dialogues.py</c>.</summary>
    [SlowTheory]
    [InlineData("llama")]
    [InlineData("shared/stories260k")]
    public async Task A_fine_tune_learns_what_the_assistant_said_and_keeps_its_template(string checkpoint)
    {
        var rows = File.ReadLines(TestData.Path("dialogues/vectors.jsonl")).Select(l => JsonNode.Parse(l)!)
            .Where(r => (string?)r["tokenizer"] == checkpoint && ((string)r["template"]!).StartsWith(ChatMl, StringComparison.Ordinal))
            .ToList();
        Assert.Equal(4, rows.Count);
        var model = Model(checkpoint, (string)rows[0]["template"]!);
        // Of one pair the prompt is held out: the dialogues beside it are all that is learned.
        var pair = _folder.Write("pair.jsonl", """{"prompt": "Hi", "chosen": "Yes.", "rejected": "No."}""");
        var dialogues = _folder.Write("dialogues.jsonl", rows.Select(r => new JsonObject
        {
            ["prompt"] = new JsonArray([.. r["messages"]!.AsArray().SkipLast(1).Select(m => m!.DeepClone())]),
            ["chosen"] = r["messages"]!.AsArray()[^1]!["content"]!.DeepClone(),
            ["rejected"] = "No idea.",
        }.ToJsonString()));
        var run = _folder["run"];
        var trained = await _folder.Client(["train", "--recipe", SmallRun.Recipe("world/sft.yaml"), "--model", model, "--data", pair,
            "--out", run, .. SmallRun.Set($"data.extra_answers={dialogues}", "model.dialogue_template=auto", "stages.SFT.steps=1",
                "stages.SFT.policy_examples=4", "evaluation=null")]);
        Assert.True(trained.ExitCode == 0, trained.ToString());

        var direct = new DirectDecoder(model);
        var (sum, count) = (0.0, 0);
        foreach (var row in rows)
        {
            var (ids, learned) = (row["ids"].Deserialize<int[]>()!, (string)row["learned"]!);
            for (var start = learned.IndexOf('1'); start >= 0; start = learned.IndexOf('1', start))
            {
                var end = learned.IndexOf('0', start) is > 0 and var next ? next : learned.Length;
                sum -= direct.LogProb(ids[..end], start);
                count += end - start;
                start = end;
            }
        }
        Assert.Equal(sum / count, (double)Assert.Single(SmallRun.Metrics(run))["loss"]!, 1e-4);

        // What came of it is talked with in the same way.
        var final = Path.Combine(run, "final");
        var messages = _folder.Write("messages.jsonl", rows.Select(r => r["messages"]!.ToJsonString()));
        var tokenized = await _folder.Client("tokenize", "--model", final, "--in", messages);
        Assert.True(tokenized.ExitCode == 0, tokenized.ToString());
        Assert.Equal(rows.Select(r => r["ids"]!.ToJsonString()), tokenized.Output.Split('\n')[..4]);
        var answered = await _folder.Client("generate", "--model", final, "--prompt", "Who is Tom?", "--max-new-tokens", "4");
        Assert.Equal((0, ""), (answered.ExitCode, answered.Errors));
    }

    [Fact]
    public async Task What_a_template_refuses_is_said_before_any_work()
    {
        var model = Model("llama", "{% if messages[0].role == 'system' %}{{ raise_exception('no system messages here') }}{% endif %}"
            + ChatMl + "message.role + message.content + '<|im_end|>' }}{% endfor %}");
        const string Turns = """[{"role": "system", "content": "Be kind."}, {"role": "user", "content": "Hi"}]""";
        var prompts = _folder.Write("prompts.jsonl", """{"prompt": "Hi"}""", $$"""{"prompt": {{Turns}}}""");
        var pairs = _folder.Write("pairs.jsonl", Enumerable.Range(0, 20)
            .Select(i => Turns.Replace("Hi", $"Hi {i}", StringComparison.Ordinal))
            .Select(turns => $$"""{"prompt": {{turns}}, "chosen": "Yes.", "rejected": "No."}"""));
        var refused = $"there are dialogues whose turns are of system, user. {Path.Combine(model, "tokenizer_config.json")}, "
            + "chat_template: the template refuses the dialogue: line 1: no system messages here\n";
        foreach (var command in new string[][] { ["submit", prompts], ["score", "--data", pairs],
            ["compare", model, model, "--prompts", prompts, "--judge", model] })
            await AssertFails(refused, [.. command, .. command[0] == "compare" ? Array.Empty<string>() : ["--model", model], "--out",
                _folder["out.jsonl"]]);
        await AssertFails(refused, "train", "--recipe", SmallRun.Recipe("world/sft.yaml"), "--model", model, "--data", pairs, "--out",
            _folder["run"], "--set", "model.dialogue_template=auto");
        Assert.False(Directory.Exists(_folder["run"]));

        File.WriteAllText(_folder["broken.jinja"], "\n{{ messages | shout }}");
        await AssertFails($"{_folder["broken.jinja"]}: line 2: ", "generate", "--model", model, "--prompt", "x", "--template",
            "broken.jinja");
    }

    private async Task AssertFails(string message, params string[] command)
    {
        var ended = await _folder.Client(command);
        Assert.Equal(1, ended.ExitCode);
        Assert.Contains(message, ended.Errors);
        Assert.Equal(1, ended.Errors.Count(c => c == '\n'));
    }

    // The checkpoint with two more tokens, whose embeddings are those of two others.
    private string Model(string checkpoint, string template)
    {
        var folder = Directory.CreateDirectory(_folder["model"]).FullName;
        File.Copy(TestData.Path($"{checkpoint}/tokenizer.model"), Path.Combine(folder, "tokenizer.model"));
        var config = JsonNode.Parse(File.ReadAllText(TestData.Path($"{checkpoint}/config.json")))!;
        var vocabulary = (int)config["vocab_size"]!;
        config["vocab_size"] = vocabulary + Added.Length;
        File.WriteAllText(Path.Combine(folder, "config.json"), config.ToJsonString());
        File.WriteAllText(Path.Combine(folder, "tokenizer_config.json"), new JsonObject
        {
            ["bos_token"] = "<s>",
            ["eos_token"] = "</s>",
            ["added_tokens_decoder"] = new JsonObject([.. Added.Select((t, i) =>
                KeyValuePair.Create($"{vocabulary + i}", (JsonNode?)new JsonObject { ["content"] = t, ["special"] = true }))]),
            ["chat_template"] = template,
        }.ToJsonString());

        var file = File.ReadAllBytes(TestData.Path($"{checkpoint}/model.safetensors"));
        var data = 8 + (int)BinaryPrimitives.ReadUInt64LittleEndian(file);
        var header = JsonNode.Parse(file.AsSpan(8, data - 8))!;
        var embedding = header["model.embed_tokens.weight"]!;
        var (begin, end) = ((int)embedding["data_offsets"]![0]!, (int)embedding["data_offsets"]![1]!);
        var more = Added.Length * ((end - begin) / vocabulary);
        foreach (var tensor in header.AsObject().Where(t => t.Key != "__metadata__").Select(t => t.Value!["data_offsets"]!))
            for (var i = 0; i < 2; i++)
                if ((int)tensor[i]! >= end)
                    tensor[i] = (int)tensor[i]! + more;
        // A tensor that begins where this one ends has moved too; this one's own beginning has not.
        embedding["shape"]![0] = vocabulary + Added.Length;
        var text = Encoding.UTF8.GetBytes(header.ToJsonString());
        File.WriteAllBytes(Path.Combine(folder, "model.safetensors"), [.. BitConverter.GetBytes((long)text.Length), .. text,
            .. file[data..(data + end)], .. file[(data + begin)..(data + begin + more)], .. file[(data + end)..]]);
        return folder;
    }
}
