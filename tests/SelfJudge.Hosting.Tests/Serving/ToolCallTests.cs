using System.Net;
using System.Text.Json;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Hosting.Tests.Serving;

/// <summary>The small Llama behind templates with tools. It has never seen one, so its calls are demanded.</summary>
public sealed class ToolCallTests(ToolCallTests.Served served) : IClassFixture<ToolCallTests.Served>
{
    private const string Chat = "chat/completions";

    private static readonly object Question = new { role = "user", content = "go" };

    private static readonly JsonElement Tools = JsonElement.Parse("""
        [{"type": "function", "function": {"name": "f", "parameters":
          {"properties": {"n": {"$ref": "#/$defs/n"}}, "required": ["n"], "$defs": {"n": {"enum": [1, 2]}}}}}]
        """);

    private ServingSilo Silo => served.Silo;

    [Theory]
    [InlineData("qwen")]
    [InlineData("qwen@3")]
    [InlineData("mistral")]
    [InlineData("llama3")]
    public async Task A_demanded_call_fits_its_schema_is_streamed_alike_and_can_be_answered(string model)
    {
        object Asked(bool stream) => new
        {
            model,
            messages = new[] { Question },
            tools = Tools,
            tool_choice = new { type = "function", function = new { name = "f" } },
            parallel_tool_calls = false,
            chat_template_kwargs = new { custom_tools = Array.Empty<int>() }, // Llama's list of tools would fill the small context
            seed = 1,
            stream,
        };
        var choice = (await Silo.Post(Chat, Asked(stream: false))).At("choices.0");
        var call = Assert.Single(choice.All("message.tool_calls"));
        Assert.Equal(("tool_calls", null, "f"), (choice.Text("finish_reason"), choice.Text("message.content"), call.Text("function.name")));
        Assert.InRange(JsonElement.Parse(call.Text("function.arguments")).At("n").GetInt32(), 1, 2);

        var events = await Silo.Events(Chat, Asked(stream: true));
        Assert.Equal(call.At("function").GetRawText(), events[^1].At("choices.0.delta.tool_calls.0.function").GetRawText());
        Assert.All(events, e => Assert.True(string.IsNullOrEmpty(e.Text("choices.0.delta.content"))));

        object[] messages = [Question, choice.At("message"), new { role = "tool", tool_call_id = call.Text("id"), content = "sun" }];
        var name = model.Split('@')[0];
        Assert.Matches("\"name\": \"f\", \"(arguments|parameters)\": {\"n\": [12]}(?s:.*)sun", await Prompt(name, messages));
        var answered = await Silo.Post(Chat, new { model, messages, max_tokens = 2 });
        Assert.Equal((await Silo.Post("/tokenize", new { model = name, messages })).At("count").GetInt32(),
            answered.At("usage.prompt_tokens").GetInt32());
    }

    [Fact]
    public async Task Responses_have_calls_as_items_and_take_them_back()
    {
        object[] tools = [new { type = "function", name = "g" }];
        var call = (await Silo.Post("responses", new { model = "qwen", input = "go", tools, tool_choice = "required" })).At("output.0");
        Assert.Equal(("function_call", "g"), (call.Text("type"), call.Text("name")));
        object[] input = [Question, call, new { type = "function_call_output", call_id = call.Text("call_id"), output = "sun" }];
        var answer = await Silo.Post("responses", new { model = "qwen", input, tools, max_output_tokens = 2, temperature = 0 });
        Assert.Equal("message", answer.Text("output.0.type"));
    }

    [Fact]
    public async Task Thoughts_are_set_apart_and_variables_reach_the_template()
    {
        object Asked(string model, object? chat_template_kwargs = null) =>
            new { model, messages = new[] { Question }, max_tokens = 4, temperature = 0, chat_template_kwargs };
        var thought = (await Silo.Post(Chat, Asked("thinker"))).At("choices.0.message");
        Assert.Equal((true, ""), (thought.Text("reasoning_content").Length > 0, thought.Text("content")));
        var usual = await Silo.Post(Chat, Asked("qwen"));
        var switchedOff = await Silo.Post(Chat, Asked("qwen", new { enable_thinking = false }));
        Assert.True(switchedOff.At("usage.prompt_tokens").GetInt32() > usual.At("usage.prompt_tokens").GetInt32());
    }

    [Fact]
    public async Task A_special_token_in_the_key_of_an_argument_stays_text()
    {
        var call = new { id = "a", function = new { name = "f", arguments = """{"</s>": 1}""" } };
        object[] messages = [Question, new { role = "assistant", tool_calls = new[] { call } }, new { role = "tool", content = "sun" }];
        Assert.Contains("{\"</s>\": 1}", await Prompt("qwen", messages));
    }

    // Mistral's mark is a special token, which has no text otherwise. The begin token stands in for it.
    [Fact]
    public async Task A_mark_that_is_a_special_token_can_be_drawn_and_is_written_out()
    {
        using var models = new ServedModels(new([ServingSilo.Llama]));
        await models.Open(Silo.Server.Grains);
        var client = models.Find("llama").Version.Client;
        var request = client.Request(new(null, "the"), 1, 1, new() { Temperature = 0 }) with
        {
            Spelled = ["<s>"],
            Steering = new() { LogitBias = new Dictionary<int, float> { [1] = 100 }, JsonOpening = "<s>", JsonSchema = """{"const": 7}""" },
        };
        var reply = Assert.Single(await client.Reply(request, default));
        Assert.Equal(1, reply.End!.Ids.Response[0]);
        Assert.Matches("^<s>\\s*7$", reply.Text);
    }

    [Fact]
    public async Task A_second_turn_counts_the_first_as_cached()
    {
        var first = new { role = "user", content = "a tale of the only green cat that ever sat on a mat in the rain" };
        var answer = await Silo.Post(Chat, new { model = "mistral", messages = new[] { first }, max_tokens = 3 });
        object[] messages = [first, answer.At("choices.0.message"), Question];
        var usage = (await Silo.Post(Chat, new { model = "mistral", messages, max_tokens = 3 })).At("usage");
        Assert.InRange(usage.At("prompt_tokens_details.cached_tokens").GetInt32(), answer.At("usage.prompt_tokens").GetInt32() - 1,
            usage.At("prompt_tokens").GetInt32() - 2);
    }

    [Fact]
    public async Task Only_the_same_salt_finds_a_prompt_in_the_cache()
    {
        var messages = new[] { new { role = "user", content = "why does the old dog never sleep in the rain when the cat is at home" } };
        var answers = new List<JsonElement>();
        foreach (var salt in new[] { "a", "b", null, "a" })
            answers.Add(await Silo.Post(Chat, new { model = "mistral", messages, max_tokens = 9, seed = 1, cache_salt = salt }));
        Assert.Equal([false, false, false, true], answers.Select(answer =>
            2 * answer.At("usage.prompt_tokens_details.cached_tokens").GetInt32() > answer.At("usage.prompt_tokens").GetInt32()));
        Assert.Single(answers.DistinctBy(answer => answer.Text("choices.0.message.content")));
    }

    [Fact]
    public async Task A_program_has_its_function_called_and_gets_a_typed_result()
    {
        await using var services = Services(TestData.Path("tool-list.jinja"));
        using var agent = new FunctionInvokingChatClient(services.GetRequiredService<IChatClient>()) { MaximumIterationsPerRequest = 1 };
        var days = new List<DateOnly>();
        var response = await agent.GetResponseAsync<DayOfWeek>("go", new ChatOptions
        { Tools = [AIFunctionFactory.Create((DateOnly d) => days.Add(d), "f")], ToolMode = ChatToolMode.RequireAny, Seed = 1 });
        Assert.Single(days);
        Assert.Contains($"\"{response.Result}\"", response.Text);
    }

    [Fact]
    public async Task A_program_gets_thoughts_apart_and_may_send_them_back()
    {
        await using var services = Services(Silo.Options.Serve!.Models.First(model => model.Name == "thinker").Template!);
        var (chat, options) = (services.GetRequiredService<IChatClient>(), new ChatOptions { MaxOutputTokens = 4, Temperature = 0 });
        var question = new ChatMessage(ChatRole.User, "a tale of the only green cat that ever sat on a mat in the rain");
        var first = await chat.GetResponseAsync(question, options);
        Assert.IsType<TextReasoningContent>(Assert.Single(first.Messages[0].Contents));
        Assert.Equal(4, first.Usage!.ReasoningTokenCount);
        Assert.True((await chat.GetResponseAsync([question, .. first.Messages, question], options)).Usage!.CachedInputTokenCount > 16);
    }

    [Theory]
    [InlineData("thinker", """ "tools": [F] """, "tools: this model's chat template has no tool calls")]
    [InlineData("qwen", """ "tools": [F, F] """, "tools[1]")]
    [InlineData("qwen", """ "tools": [{"type": "web_search"}] """, "tools[0]")]
    [InlineData("qwen", """ "tools": [{"type": "function", "name": "a", "name": "b"}] """, "tools")]
    [InlineData("qwen", """ "tool_choice": "required" """, "tool_choice")]
    [InlineData("qwen", """ "tools": [F], "tool_choice": {"type": "function", "name": "other"} """, "tool_choice")]
    [InlineData("qwen@2", """ "cache_salt": "a" """, "cache_salt")]
    [InlineData("qwen", """ "chat_template_kwargs": {"messages": []} """, "sets messages itself")]
    [InlineData("qwen", """ "chat_template_kwargs": {"a": "\ud800"} """, "chat_template_kwargs")]
    [InlineData("qwen", """
        "tools": [{"type": "function", "name": "f", "strict": true, "parameters": {"properties": {"a": {"uniqueItems": true}}}}]
        """, "tools: f: the schema's keyword 'uniqueItems' is not enforced at $.a")]
    public async Task What_cannot_be_done_is_refused_by_name(string model, string keys, string message)
    {
        var given = keys.Replace("F", """{"type": "function", "function": {"name": "f"}}""", StringComparison.Ordinal);
        using var response = await Silo.Send(Chat,
            $$"""{"model": "{{model}}", "messages": [{"role": "user", "content": "go"}], {{given}}}""");
        Assert.Equal(HttpStatusCode.BadRequest, response.StatusCode);
        Assert.Contains(message, JsonElement.Parse(await response.Content.ReadAsStringAsync()).Text("error.message"));
    }

    private ServiceProvider Services(string template) => new ServiceCollection().AddSelfJudge(ServingSilo.Llama.Model, options =>
    {
        options.Template = template;
        options.Gateway = new IPEndPoint(IPAddress.Loopback, Silo.Server.Options.GatewayPort);
    }).BuildServiceProvider();

    // The text of a dialogue's tokens, without special ones.
    private async Task<string> Prompt(string model, object[] messages)
    {
        var prompt = (await Silo.Post("/tokenize", new { model, messages })).At("tokens");
        return (await Silo.Post("completions", new { model, prompt, echo = true, max_tokens = 0 })).Text("choices.0.text");
    }

    public sealed class Served : IAsyncLifetime
    {
        public ServingSilo Silo { get; } = new()
        {
            Options = ServingSilo.Usual with
            {
                Serve = new([Model("qwen", "tools-chatml"), Model("llama3", "llama-3-dated"), Model("thinker", "reasoning"),
                    ServingSilo.Llama with { Name = "mistral", Template = TestData.Path("tool-list.jinja") }]),
            },
        };

        public ValueTask InitializeAsync() => Silo.InitializeAsync();

        public ValueTask DisposeAsync() => Silo.DisposeAsync();

        private static ServedModel Model(string name, string template) => ServingSilo.Llama with
        {
            Name = name,
            Template = Path.Combine(TestData.RepositoryRoot(), "tests", "SelfJudge.ChatTemplates.Tests", "Oracle", "templates",
                $"{template}.jinja"),
        };
    }
}
