using System.ClientModel;
using System.Net.Http.Json;
using System.Text;
using System.Text.Json;
using OpenAI;
using OpenAI.Chat;

namespace SelfJudge.Hosting.Tests.Serving;

public sealed class ChatRoutesTests(ServingSilo silo) : IClassFixture<ServingSilo>
{
    private const string Chat = "chat/completions", Question = "where does the dog live ?";

    private static readonly object[] Messages = [new { role = "user", content = Question }];

    [Fact]
    public async Task OpenAIs_own_client_gets_the_same_answer_whole_and_as_a_stream()
    {
        var client = new OpenAIClient(new ApiKeyCredential("none"), new OpenAIClientOptions { Endpoint = silo.Http.BaseAddress });
        Assert.Equal("llama", Assert.Single((await client.GetOpenAIModelClient().GetModelsAsync()).Value).Id);
        ChatCompletionOptions Options() =>
            new() { Temperature = 0, MaxOutputTokenCount = 12, IncludeLogProbabilities = true, TopLogProbabilityCount = 3 };
        var whole = (await client.GetChatClient("llama").CompleteChatAsync([Question], Options())).Value;
        var updates = await client.GetChatClient("llama").CompleteChatStreamingAsync([Question], Options()).ToListAsync();
        Assert.Equal(whole.Content[0].Text, string.Concat(updates.SelectMany(u => u.ContentUpdate).Select(part => part.Text)));
        Assert.Equal((12, 12), (whole.Usage.OutputTokenCount, updates[^1].Usage.OutputTokenCount));
        Assert.Equal((ChatFinishReason.Length, ChatFinishReason.Length), (whole.FinishReason, updates[^2].FinishReason));
        Assert.Equal(12, whole.ContentTokenLogProbabilities.Count);
        Assert.All(whole.ContentTokenLogProbabilities, token =>
        {
            Assert.Equal((token.Token, token.LogProbability), (token.TopLogProbabilities[0].Token,
                token.TopLogProbabilities[0].LogProbability));
            Assert.True(token.TopLogProbabilities[1].LogProbability >= token.TopLogProbabilities[2].LogProbability);
        });
    }

    [Fact]
    public async Task A_seed_decides_the_choices_and_without_one_they_vary()
    {
        async Task<List<string>> Choices(int n, int? seed) =>
            (await silo.Post(Chat, new { model = "llama", messages = Messages, n, seed, max_tokens = 24, temperature = 2 }))
                .All("choices").ConvertAll(choice => choice.Text("message.content"));
        var three = await Choices(3, 7);
        Assert.Distinct(three);
        Assert.Equal(three[..2], await Choices(2, 7));
        Assert.NotEqual(await Choices(1, null), await Choices(1, null));
        Assert.NotEqual(await Choices(1, -1), await Choices(1, -1));
    }

    [Fact]
    public async Task An_answer_ends_before_a_stop_text_wherever_that_lies_in_the_tokens()
    {
        object Request(string[] stop, bool stream) => new { model = "llama", messages = Messages, seed = 3, max_tokens = 30, stop, stream };
        var text = (await silo.Post(Chat, Request([], false))).Text("choices.0.message.content");
        Assert.True(text.Length > 20, text);
        for (var at = 0; at < 12; at++)
        {
            // The second stop text begins like the answer but never occurs, so what was held back for it must come out.
            string[] stop = [text.Substring(at, 5), text[..3] + "never"];
            var expected = text[..text.IndexOf(stop[0], StringComparison.Ordinal)];
            var whole = await silo.Post(Chat, Request(stop, false));
            Assert.Equal((expected, "stop"), (whole.Text("choices.0.message.content"), whole.Text("choices.0.finish_reason")));
            Assert.InRange(whole.At("usage.completion_tokens").GetInt32(), 1, 29);
            Assert.Equal(expected, string.Concat((await silo.Events(Chat, Request(stop, true))).Select(e =>
                e.Text("choices.0.delta.content"))));
        }
        Assert.Equal(text, (await silo.Post(Chat, Request([text[^2..] + "never"], false))).Text("choices.0.message.content"));
    }

    [Fact]
    public async Task A_tournament_answers_with_its_champion_and_the_judge_routes_repeat_its_verdicts()
    {
        var asked = await silo.Post(Chat,
            new { model = "llama", messages = Messages, seed = 5, max_tokens = 8, self_judge = new { samples = 5, bracket = true } });
        var played = asked.At("choices.0.self_judge");
        var responses = played.All("responses").ConvertAll(response => response.GetString());
        Assert.Equal((5, 4, 40), (responses.Count, played.All("matches").Count, asked.At("usage.completion_tokens").GetInt32()));
        var champion = responses[played.At("matches.3.winner").GetInt32()];
        Assert.Equal(champion, asked.Text("choices.0.message.content"));
        var streamed = await silo.Events(Chat, new { model = "llama@5", messages = Messages, seed = 5, max_tokens = 8, stream = true });
        Assert.Equal(["", champion], streamed.Select(e => e.Text("choices.0.delta.content")));
        Assert.Equal($"{played}", $"{await silo.Post("tournament", new { model = "llama", prompt = Question, responses, seed = 5 })}");
        foreach (var match in played.All("matches"))
        {
            int[] pair = [match.At("first").GetInt32(), match.At("second").GetInt32()];
            var verdict = await silo.Post("judge",
                new { model = "llama", messages = Messages, responses = pair.Select(i => responses[i]) });
            Assert.Equal(match.At("winner").GetInt32(), pair[verdict.At("winner").GetInt32()]);
            Assert.Equal(verdict.At("winner").GetInt32() == 0, verdict.At("probability").GetDouble() > 0.5);
        }
    }

    [Fact]
    public async Task A_tournament_judges_a_begun_answer_whole()
    {
        const string Begun = "the dog lives in";
        object[] messages = [.. Messages, new { role = "assistant", content = Begun }];
        var played = (await silo.Post(Chat,
            new { model = "llama@2", messages, seed = 5, max_tokens = 8, self_judge = new { bracket = true } })).At("choices.0.self_judge");
        var responses = played.All("responses").ConvertAll(rest => Begun + rest.GetString());
        var whole = await silo.Post("tournament", new { model = "llama", prompt = Question, responses, seed = 5 });
        Assert.Equal($"{whole.At("matches")}", $"{played.At("matches")}");
    }

    [Fact]
    public async Task Each_choice_of_a_stream_opens_with_its_role_alone()
    {
        var events = await silo.Events(Chat,
            new { model = "llama", messages = Messages, n = 2, seed = 3, max_tokens = 3, logprobs = true, stream = true });
        var choices = events.Select(e => e.At("choices.0")).GroupBy(choice => choice.At("index").GetInt32()).ToList();
        Assert.Equal(2, choices.Count);
        Assert.All(choices, own =>
        {
            Assert.Equal("""{"role":"assistant","content":""}""", $"{own.First().At("delta")}");
            Assert.Equal(JsonValueKind.Null, own.First().At("logprobs").ValueKind);
            Assert.Equal(3, own.Skip(1).Sum(choice => choice.All("logprobs.content").Count));
        });
    }

    [Theory]
    [InlineData("system")]
    [InlineData("user system")]
    [InlineData("user system assistant")]
    public async Task A_system_message_may_be_the_last_before_the_answer(string roles)
    {
        var messages = roles.Split(' ').Select(role => new { role, content = "the dog" });
        var answer = await silo.Post(Chat, new { model = "llama@2", messages, seed = 1, max_tokens = 1 });
        Assert.Equal(2, answer.At("usage.completion_tokens").GetInt32());
    }

    [Fact]
    public async Task An_earlier_answer_without_content_is_an_empty_one()
    {
        async Task<string> After(string? content) => $"{(await silo.Post(Chat, new
        {
            model = "llama",
            messages = new[] { Messages[0], new { role = "assistant", content }, Messages[0] },
            seed = 1,
            max_tokens = 6,
        })).At("choices")}";
        Assert.Equal(await After(""), await After(null));
    }

    [Theory]
    [InlineData("\"temperature\": 1e-5")]
    [InlineData("\"top_p\": 0")]
    [InlineData("\"temperature\": 0, \"top_k\": -1, \"repetition_penalty\": 1.0, \"min_p\": 0, \"cache_prompt\": true")]
    [InlineData("\"temperature\": 0, \"tool_choice\": \"none\", \"tools\": [{\"type\": \"function\"}]")]
    public async Task Other_servers_ways_to_ask_for_the_greedy_answer_are_understood(string keys)
    {
        var greedy = await silo.Post(Chat, new { model = "llama", messages = Messages, temperature = 0, max_tokens = 6 });
        using var response = await silo.Send(Chat,
            $$"""{"model": "llama", {{keys}}, "max_tokens": 6.0, "messages": [{"role": "user", "content": "{{Question}}"}]}""");
        Assert.Equal($"{greedy.At("choices")}", $"{(await response.Content.ReadFromJsonAsync<JsonElement>()).At("choices")}");
    }

    [Theory]
    [InlineData("\"model\": \"other\", HI", 404, "there is no model 'other'; served are llama")]
    [InlineData("\"model\": \"llama@0\", HI", 400, "llama@8")]
    [InlineData("\"model\": \"llama@200\", \"n\": 2, HI", 400, "400 samples in all")]
    [InlineData("\"model\": \"llama@2\", \"self_judge\": {\"samples\": 3}, HI", 400, "contradicts")]
    [InlineData("\"model\": \"llama\", \"self_judge\": {\"sample\": 3}, HI", 400, "self_judge.sample:")]
    [InlineData("\"model\": \"llama\", \"temperature\": -1, HI", 400, "temperature")]
    [InlineData("\"model\": \"llama\", \"temperature\": \"hot\", HI", 400, "temperature:")]
    [InlineData("\"model\": \"llama\", \"max_tokens\": 0, HI", 400, "max_tokens: must be from 1")]
    [InlineData("\"model\": \"llama\", \"frequency_penalty\": 2.5, HI", 400, "frequency_penalty")]
    [InlineData("\"model\": \"llama\", \"response_format\": {\"type\": \"json_schema\"}, HI", 400, "response_format:")]
    [InlineData("\"model\": \"llama\", \"top_logprobs\": 2, HI", 400, "set logprobs to true")]
    [InlineData("\"model\": \"llama\", \"stop\": [1], HI", 400, "stop:")]
    [InlineData("\"model\": \"llama\", \"stop\": \"\\ud800\", HI", 400, "stop:")]
    [InlineData("\"model\": \"llama\", \"messages\": []", 400, "end the messages with a user's")]
    [InlineData("\"model\": \"llama\", \"messages\": [null]", 400, "messages[0].role")]
    [InlineData("\"model\": \"llama\", \"messages\": [{\"role\": \"user\", \"content\": [{\"type\": \"image_url\"}]}]", 400, "images")]
    [InlineData("\"model\": \"llama\", \"stream\": true, \"messages\": [{\"role\": \"user\", \"content\": \"LONG\"}]", 400,
        "This model's maximum context length is 512 tokens")]
    [InlineData("\"model\": \"llama\"", 400, "required keys messages and model")]
    [InlineData("\"model\": \"llama\", HI,", 400, "not valid JSON at line 1, byte")]
    [InlineData("\"model\": \"llama@257\", HI", 400, "model: write the size of the tournament, up to 256")]
    [InlineData("\"model\": \"llama\", \"seed\": 9223372036854775808, HI", 400, "seed: must be a whole number of at most 92")]
    [InlineData("\"model\": \"llama\", \"max_tokens\": 2.5, HI", 400, "max_tokens: must be a whole number")]
    [InlineData("\"model\": \"llama\", \"repetition_penalty\": 0, HI", 400, "repetition_penalty")]
    [InlineData("\"model\": \"llama\", \"typical_p\": 0.5, HI", 400, "typical_p:")]
    [InlineData("\"model\": \"llama\", \"logit_bias\": {\"512\": 1}, HI", 400, "token ids are 0 to 511")]
    [InlineData("\"model\": \"llama\", \"logit_bias\": {\"dog\": 1}, HI", 400, "logit_bias:")]
    [InlineData("\"model\": \"llama\", \"tools\": [{}], \"tool_choice\": \"auto\", HI", 400, "tools[0]:")]
    [InlineData("\"model\": \"llama\", \"messages\": [{\"role\": \"user\", \"content\": \"\\ud83d\"}]", 400, "not valid Unicode")]
    [InlineData("\"model\": ", 400, "model:")]
    public async Task A_bad_request_gets_an_error_in_OpenAIs_shape(string keys, int status, string message)
    {
        using var response = await silo.Send(Chat, "{" + keys.Replace("HI", """ "messages": [{"role": "user", "content": "hi"}]""")
            .Replace("LONG", new StringBuilder().Insert(0, "a dog ", 600).ToString()) + "}");
        var error = (await response.Content.ReadFromJsonAsync<JsonElement>()).At("error");
        Assert.Contains(message, error.Text("message"));
        Assert.Equal((status, "invalid_request_error"), ((int)response.StatusCode, error.Text("type")));
    }

    [Fact]
    public async Task Keys_that_ask_for_nothing_are_taken()
    {
        var plain = await silo.Post(Chat, new { model = "llama", messages = Messages, seed = 1, max_tokens = 6 });
        using var response = await silo.Send(Chat, $$"""
            {"model": "llama", "seed": 1, "max_completion_tokens": 6, "user": "me", "tools": [], "presence_penalty": 0.0, "stop": null,
             "response_format": {"type": "text"}, "messages": [{"role": "user", "name": "me", "content": [{"type": "text", "text": "{{Question}}"}]}]}
            """);
        Assert.Equal($"{plain.At("choices")}", $"{(await response.Content.ReadFromJsonAsync<JsonElement>()).At("choices")}");
    }

    [Fact]
    public async Task The_OpenAPI_document_has_the_routes_and_the_keys_that_answers_have()
    {
        var document = await silo.Http.GetFromJsonAsync<JsonElement>("/openapi/v1.json");
        static IEnumerable<string> Keys(JsonElement json) => json.EnumerateObject().Select(key => key.Name).Order(StringComparer.Ordinal);
        Assert.Equal(
            [
                "/v1/batches", "/v1/batches/{batch}", "/v1/batches/{batch}/cancel", "/v1/chat/completions", "/v1/completions",
                "/v1/feedback", "/v1/files", "/v1/files/{file}", "/v1/files/{file}/content", "/v1/judge", "/v1/models",
                "/v1/models/{model}", "/v1/responses", "/v1/tournament",
            ],
            Keys(document.At("paths")));
        var answer = await silo.Post(Chat, new { model = "llama", messages = Messages, max_tokens = 1 });
        Assert.Equal(Keys(answer), Keys(document.At("components.schemas.ChatCompletion.properties")));
        Assert.Equal(Keys(answer.At("usage")), Keys(document.At("components.schemas.Usage.properties")));
        Assert.Equal("integer", document.Text("components.schemas.Usage.properties.total_tokens.type"));
        Assert.Contains("max_completion_tokens", Keys(document.At("components.schemas.ChatCompletionRequest.properties")));
    }
}
