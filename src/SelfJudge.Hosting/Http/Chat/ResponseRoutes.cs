using System.Text;
using System.Text.Json;
using SelfJudge.Abstractions;
using SelfJudge.Answering.Answers;
using SelfJudge.Answering.Replies;
using SelfJudge.Answering.Tools;
using SelfJudge.Preferences.Sampling;

namespace SelfJudge.Hosting;

/// <summary><c>/v1/responses</c>, which several clients call in place of <c>/v1/chat/completions</c>.</summary>
internal sealed class ResponseRoutes(ApiCall call, ResponseRequest request)
{
    private const string InProgress = "in_progress", Completed = "completed";
    private const string Thoughts = "reasoning_text", Said = "output_text";

    private readonly List<OutputItem> _output = [];
    private readonly StringBuilder _text = new();
    private string? _open; // the kind of text that is being written
    private int _events;
    private bool _isByPerson;

    public static void Map(ApiRoutes routes) => routes.Post<ResponseRequest, ModelResponse>("/v1/responses", "chat",
        "Answer a dialogue in the Responses protocol, without stored state.",
        (call, request) => new ResponseRoutes(call, request).Answer());

    private async Task Answer()
    {
        var (model, named, usual) = call.Find(request.Model);
        if (request.N is not (null or 1))
            throw ApiException.Invalid("n", "a response has one answer: use /v1/chat/completions for several");
        var maxTokens = SamplingRequest.Within("max_output_tokens",
            request.MaxOutputTokens ?? request.MaxTokens ?? model.Model.Sampling.MaxNewTokens, 1, 1 << 20);
        var formatted = request with
        {
            ResponseFormat = request.Text?.Format ?? request.ResponseFormat,
            ReasoningEffort = request.Reasoning?.Effort ?? request.ReasoningEffort,
        };
        var setup = formatted.SetUp(request.Turns(), model.Format);
        var asked = setup.Prepare(formatted.Asking(model, setup.Prompt, named ?? usual, maxTokens));
        var best = named is null && model.Rewrites(asked) ? await model.Rewritten(asked, call.Cancellation)
            : asked.Seeds.Count > 1 ? await model.Best(asked, call.Cancellation) : null;
        _isByPerson = best is { IsByPerson: true };
        var parser = setup.NewParser();
        ReplyPiece? last = null;
        await foreach (var piece in best is null ? model.Stream(asked, call.Cancellation) : new[] { best.Champion }.ToAsyncEnumerable())
        {
            // Not before the first piece, so that a refused request still gets its status.
            if (last is null)
                await Send("created", new { Response = Response(InProgress, null) });
            last = piece;
            await Write(parser.Feed(piece.Text, piece.End is not null));
        }
        await End(last!.End!.Finish == FinishReason.Stop ? Completed : "incomplete", best?.Samples ?? [last]);
    }

    private async Task Write(ReplyParts parts)
    {
        if (parts.Thoughts.Length > 0)
            await Append(Thoughts, parts.Thoughts);
        if (parts.Text.Length > 0)
            await Append(Said, parts.Text);
        foreach (var made in parts.Calls)
        {
            await Close(Completed);
            await Add(new OutputItem(ItemId("fc"), "function_call", InProgress)
            {
                CallId = ChatSetup.NewCallId(),
                Name = made.Name,
                Arguments = "",
            });
            await SendOfItem("function_call_arguments.delta", "delta", made.Arguments);
            await SendOfItem("function_call_arguments.done", "arguments", made.Arguments);
            await Finish(_output[^1] with { Status = Completed, Arguments = made.Arguments });
        }
    }

    private async Task Append(string kind, string text)
    {
        if (_open != kind)
        {
            await Close(Completed);
            _open = kind;
            await Add(kind == Said ? new OutputItem(ItemId("msg"), "message", InProgress) { Role = "assistant", Content = [] }
                : new OutputItem(ItemId("rs"), "reasoning", InProgress) { Summary = [], Content = [] });
            await SendOfItem("content_part.added", "part", new OutputText(kind, "", []));
        }
        _text.Append(text);
        await SendOfItem($"{kind}.delta", "delta", text);
    }

    private async Task Close(string status)
    {
        if (_open is null)
            return;
        var part = new OutputText(_open, $"{_text}", []);
        _open = null;
        _text.Clear();
        await SendOfItem($"{part.Type}.done", "text", part.Text);
        await SendOfItem("content_part.done", "part", part);
        await Finish(_output[^1] with { Status = status, Content = [part] });
    }

    private async Task End(string status, IReadOnlyList<ReplyPiece> samples)
    {
        var (input, output, total, cached) = call.Count([samples]);
        if (_output.Count == 0)
            await Append(Said, "");
        await Close(status);
        var response = Response(status, new(input, output, total, cached, new(samples.Sum(sample => sample.End!.ThoughtTokens)))) with
        {
            IncompleteDetails = status == Completed ? null : new("max_output_tokens"),
        };
        if (request.Stream != true)
            await call.Answer(response);
        await Send(status, new { Response = response });
    }

    private Task Add(OutputItem item)
    {
        _output.Add(item);
        return Send("output_item.added", new { OutputIndex = _output.Count - 1, Item = item });
    }

    private Task Finish(OutputItem item)
    {
        _output[^1] = item;
        return Send("output_item.done", new { OutputIndex = _output.Count - 1, Item = item });
    }

    private Task SendOfItem(string name, string key, object value)
    {
        var keys = new Dictionary<string, object>
        {
            ["item_id"] = _output[^1].Id,
            ["output_index"] = _output.Count - 1,
            ["content_index"] = 0,
            [key] = value,
        };
        if (name.StartsWith(Said, StringComparison.Ordinal))
            keys["logprobs"] = Array.Empty<object>();
        if (_output[^1].Name is { } function)
            keys["name"] = function;
        return Send(name, keys);
    }

    // Does nothing unless the request is for a stream.
    private Task Send(string name, object content)
    {
        if (request.Stream != true)
            return Task.CompletedTask;
        var data = JsonSerializer.SerializeToNode(content, PromptResult.Json)!.AsObject();
        data.Insert(0, "type", $"response.{name}");
        data["sequence_number"] = _events++;
        return call.Send(data, $"response.{name}");
    }

    private ModelResponse Response(string status, ResponseUsage? usage) =>
        new($"resp_{call.Id}", "response", call.Created, request.Model, status, _output, null, usage,
            request.Tools ?? JsonElement.Parse("[]"), request.ToolChoice ?? JsonElement.Parse("\"auto\""),
            request.ParallelToolCalls != false)
        {
            ByPerson = _isByPerson,
        };

    private string ItemId(string kind) => $"{kind}_{call.Id}{_output.Count}";
}
