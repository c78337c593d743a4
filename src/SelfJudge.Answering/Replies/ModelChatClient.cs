using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.Extensions.AI;
using SelfJudge.Abstractions;
using SelfJudge.Answering.Tools;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Templates;
using SelfJudge.Preferences.Tools;

namespace SelfJudge.Answering.Replies;

/// <summary>A model as a chat client of Microsoft.Extensions.AI. It continues a last message that is the assistant's.</summary>
/// <param name="open">Gives the model, which may have to be loaded first.</param>
/// <param name="samples">The size of the tournament behind each answer, unless a request's property "samples" gives another.</param>
internal sealed class ModelChatClient(Func<Task<ModelClient>> open, string name, int samples) : IChatClient
{
    public async Task<ChatResponse> GetResponseAsync(IEnumerable<ChatMessage> messages, ChatOptions? options = null,
        CancellationToken cancellationToken = default) =>
        await GetStreamingResponseAsync(messages, options, cancellationToken).ToChatResponseAsync(cancellationToken);

    public async IAsyncEnumerable<ChatResponseUpdate> GetStreamingResponseAsync(IEnumerable<ChatMessage> messages,
        ChatOptions? options = null, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        options ??= new ChatOptions();
        var turns = ChatTurns.Of(options.Instructions is { } given ? messages.Prepend(new ChatMessage(ChatRole.System, given)) : messages);
        var id = $"{Guid.NewGuid():N}";
        var model = await open().WaitAsync(cancellationToken);
        JsonObject variables = options.Reasoning?.Effort == ReasoningEffort.None ? new() { [JinjaTemplate.Switch] = false } : [];
        var setup = new ChatSetup(turns, model.Format, ToolsOf(options), variables, options.ResponseFormat is ChatResponseFormatJson);
        var request = setup.Prepare(RequestOf(model, setup.Prompt, options));
        var rewrites = options.AdditionalProperties?.ContainsKey("samples") != true && model.Rewrites(request);
        var best = rewrites ? await model.Rewritten(request, cancellationToken)
            : request.Seeds.Count == 1 ? null : await model.Best(request, cancellationToken);
        var parser = setup.NewParser();
        await foreach (var piece in best is null ? model.Stream(request, cancellationToken) : new[] { best.Champion }.ToAsyncEnumerable())
        {
            var parts = parser.Feed(piece.Text, piece.End is not null);
            var update = new ChatResponseUpdate(ChatRole.Assistant, ContentsOf(parts)) { ResponseId = id, MessageId = id, ModelId = name };
            if (best is { IsByPerson: true })
                update.AdditionalProperties = new() { ["by_person"] = true };
            if (piece.End is { } end)
            {
                update.FinishReason = end.Finish != FinishReason.Stop ? ChatFinishReason.Length
                    : parts.Calls.Count > 0 ? ChatFinishReason.ToolCalls : ChatFinishReason.Stop;
                update.Contents.Add(UsageOf([.. (best?.Samples ?? [piece]).Select(sample => sample.End!)]));
            }
            yield return update;
        }
    }

    public object? GetService(Type serviceType, object? serviceKey = null)
    {
        if (serviceKey is not null)
            return null;
        if (serviceType == typeof(ChatClientMetadata))
            return new ChatClientMetadata("selfjudge", null, name);
        return serviceType.IsInstanceOfType(this) ? this : null;
    }

    public void Dispose()
    {
        // The model belongs to whoever opened it.
    }

    private static List<AIContent> ContentsOf(ReplyParts parts) =>
    [
        .. parts.Thoughts is "" ? [] : new[] { new TextReasoningContent(parts.Thoughts) },
        .. parts.Text is "" ? [] : new[] { new TextContent(parts.Text) },
        .. parts.Calls.Select(call => new FunctionCallContent(ChatSetup.NewCallId(), call.Name,
            JsonSerializer.Deserialize<Dictionary<string, object?>>(call.Arguments))),
    ];

    private static UsageContent UsageOf(List<ReplyEnd> samples) => new(new UsageDetails
    {
        InputTokenCount = samples[0].Ids.Prompt.Length,
        CachedInputTokenCount = samples.Min(sample => sample.CachedTokens),
        OutputTokenCount = samples.Sum(sample => sample.Ids.Response.Length),
        ReasoningTokenCount = samples.Sum(sample => sample.ThoughtTokens),
        TotalTokenCount = samples[0].Ids.Prompt.Length + samples.Sum(sample => sample.Ids.Response.Length),
    });

    private static ToolChoice ToolsOf(ChatOptions options)
    {
        var offered = (options.ToolMode is NoneChatToolMode ? [] : options.Tools ?? []).Select(tool => tool is AIFunctionDeclaration own
            ? new ToolDefinition(own.Name, own.Description, JsonNode.Parse(SchemaText(own.JsonSchema)) as JsonObject)
            : throw new NotSupportedException($"the tool {tool.Name} is no function: make tools with AIFunctionFactory")).ToList();
        var mode = options.ToolMode as RequiredChatToolMode;
        var demanded = offered.FindAll(tool => mode is not null && tool.Name == (mode.RequiredFunctionName ?? tool.Name));
        return mode is not null && demanded.Count == 0 ? throw new ArgumentException("ToolMode requires a function that Tools lacks")
            : new ToolChoice(offered, demanded, options.AllowMultipleToolCalls != false);
    }

    // .NET describes TimeOnly by the format time, and cannot read the zone which that format has.
    private static string SchemaText(JsonElement schema) =>
        JsonSerializer.Serialize(schema).Replace("\"format\":\"time\"", "\"format\":\"partial-time\"", StringComparison.Ordinal);

    private ReplyRequest RequestOf(ModelClient model, ReplyPrompt prompt, ChatOptions options)
    {
        var sampling = model.Model.Sampling.With(new SamplingOverrides
        {
            Temperature = options.Temperature,
            TopP = options.TopP,
            TopK = options.TopK,
            MaxNewTokens = options.MaxOutputTokens,
        });
        var count = options.AdditionalProperties?.TryGetValue("samples", out int asked) == true ? asked : samples;
        ArgumentOutOfRangeException.ThrowIfLessThan(count, 1, nameof(samples));
        var request = model.Request(prompt, count, (ulong)(options.Seed ?? Random.Shared.NextInt64()), sampling);
        var steering = new ReplySteering
        {
            FrequencyPenalty = options.FrequencyPenalty ?? 0,
            PresencePenalty = options.PresencePenalty ?? 0,
            JsonSchema = options.ResponseFormat is ChatResponseFormatJson json
                ? SchemaText(json.Schema ?? JsonElement.Parse("""{"type": "object"}""")) : null,
        };
        return request with { Stop = [.. options.StopSequences?.Where(stop => stop.Length > 0) ?? []], Steering = steering.Checked() };
    }
}
