using System.Runtime.CompilerServices;
using Microsoft.Extensions.AI;
using SelfJudge.Abstractions;
using SelfJudge.Preferences.Sampling;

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
        Check(options ??= new ChatOptions());
        if (options.Instructions is { } instructions)
            messages = messages.Prepend(new ChatMessage(ChatRole.System, instructions));
        var (prompt, id) = (ChatTurns.PromptOf(ChatTurns.Of(messages)), $"{Guid.NewGuid():N}");
        var model = await open().WaitAsync(cancellationToken);
        var request = RequestOf(model, prompt, options);
        var contest = request.Seeds.Count == 1 ? null : await model.Best(request, cancellationToken);
        await foreach (var piece in contest is null ? model.Stream(request, cancellationToken)
            : new[] { contest.Champion }.ToAsyncEnumerable())
        {
            var update = new ChatResponseUpdate(ChatRole.Assistant, piece.Text) { ResponseId = id, MessageId = id, ModelId = name };
            if (piece.End is { } end)
            {
                var (input, output) = (end.Ids.Prompt.Length, (contest?.Samples ?? [piece]).Sum(s => s.End!.Ids.Response.Length));
                update.FinishReason = end.Finish == FinishReason.Stop ? ChatFinishReason.Stop : ChatFinishReason.Length;
                update.Contents.Add(new UsageContent(
                    new UsageDetails { InputTokenCount = input, OutputTokenCount = output, TotalTokenCount = input + output }));
            }
            yield return update;
        }
    }

    public object? GetService(Type serviceType, object? serviceKey = null) => serviceKey is not null ? null
        : serviceType == typeof(ChatClientMetadata) ? new ChatClientMetadata("selfjudge", null, name)
        : serviceType.IsInstanceOfType(this) ? this : null;

    public void Dispose()
    {
        // The model belongs to whoever opened it.
    }

    private static void Check(ChatOptions options)
    {
        if (options.Tools is { Count: > 0 } || options.ResponseFormat is ChatResponseFormatJson
            || options.FrequencyPenalty is not (null or 0) || options.PresencePenalty is not (null or 0))
            throw new NotSupportedException("tools, JSON output and penalties are not supported: leave them out of the ChatOptions");
    }

    private ReplyRequest RequestOf(ModelClient model, ReplyPrompt prompt, ChatOptions options)
    {
        var usual = model.Model.Sampling;
        var sampling = new SamplingOptions(options.Temperature ?? usual.Temperature, options.TopP ?? usual.TopP, options.TopK ?? usual.TopK,
            options.MaxOutputTokens ?? usual.MaxNewTokens);
        var count = options.AdditionalProperties?.TryGetValue("samples", out int asked) == true ? asked : samples;
        ArgumentOutOfRangeException.ThrowIfLessThan(count, 1, nameof(samples));
        var request = model.Request(prompt, count, (ulong)(options.Seed ?? Random.Shared.NextInt64()), sampling);
        return request with { Stop = [.. options.StopSequences?.Where(stop => stop.Length > 0) ?? []] };
    }
}
