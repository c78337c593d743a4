using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Nodes;
using SelfJudge.Abstractions;
using SelfJudge.Answering.Replies;
using SelfJudge.Answering.Tools;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Hosting;

/// <summary>What requests for an answer to a dialogue have in common.</summary>
internal abstract record DialogueRequest : SamplingRequest
{
    /// <summary>Functions that the model may call, if its chat template knows tools.</summary>
    public JsonElement? Tools { get; init; }

    /// <summary>auto, none, required, or one function by its name.</summary>
    public JsonElement? ToolChoice { get; init; }

    /// <summary>If false, an answer has at most one call.</summary>
    public bool? ParallelToolCalls { get; init; }

    /// <summary>Further variables for the chat template, such as enable_thinking.</summary>
    public JsonElement? ChatTemplateKwargs { get; init; }
}

/// <summary>One request's dialogue with its tools and template variables, and the way to read the replies to it.</summary>
internal sealed class ChatSetup
{
    private static readonly string[] OwnVariables = ["messages", "tools", "add_generation_prompt"];

    private readonly ChatFormat _format;
    private readonly ToolOffer? _offer;
    private readonly List<ToolDefinition> _demanded; // the reply must call one of them
    private readonly Thinking _thinking;

    /// <exception cref="ApiException">Tools or variables are not well formed, or the model knows no tools.</exception>
    public ChatSetup(DialogueRequest request, List<Turn> turns, ChatFormat format)
    {
        _format = format;
        (var tools, _demanded) = RequestTools.Read(request.Tools, request.ToolChoice);
        HasTools = tools.Count > 0 || turns.Exists(ToolTurns.IsOfTool);
        if (HasTools && format.Tools is null)
            throw ApiException.Invalid(tools.Count > 0 ? "tools" : "messages", "this model's chat template has no tool calls in the format "
                + "of Qwen, Llama 3 or Mistral: leave them out, or serve it with another --template");
        if (turns is [.., { Role: Role.Assistant } last] && (tools.Count > 0 || ToolTurns.IsOfTool(last)))
            throw ApiException.Invalid("messages", "with tools, end the messages with a user's message or a tool's result");
        var variables = VariablesOf(request.ChatTemplateKwargs);
        if (tools.Count > 0)
        {
            variables["tools"] = new JsonArray([.. tools.Select(tool => tool.ToJson())]);
            _offer = new ToolOffer(format.Tools!, tools.Select(tool => tool.Name).ToHashSet(),
                request.ParallelToolCalls == false ? 1 : int.MaxValue);
        }
        var prompt = ChatTurns.PromptOf(turns);
        Prompt = prompt with { Turns = ToolTurns.With(prompt.Turns!, variables) };
        var isFree = Prompt.Text.Length == 0 && _demanded.Count == 0 && request.ResponseFormat?.SchemaText() is null;
        _thinking = isFree ? format.ThinkingAfter(Prompt.Turns) : Thinking.Never;
    }

    public ReplyPrompt Prompt { get; }

    public bool HasTools { get; }

    /// <summary>An id for a call. Mistral's templates accept only nine letters or digits.</summary>
    public static string NewCallId() => RandomNumberGenerator.GetHexString(9, lowercase: true);

    /// <summary>The request with the marks that are to be seen, and held to a call if one is demanded.</summary>
    public ReplyRequest Prepare(ReplyRequest request)
    {
        if (_offer is not null && _demanded.Count == 0 && request.Steering?.JsonSchema is not null)
            throw ApiException.Invalid("response_format", "an answer in this format could not call a tool: set tool_choice to none");
        if (_demanded.Count == 0)
            return request with { Spelled = [.. _format.Marks(_offer is not null)] };
        var format = _offer!.Format;
        return request with
        {
            Spelled = [format.Opening, format.Closing],
            Steering = (request.Steering ?? new()) with
            {
                IgnoreEos = false,
                JsonSchema = ToolDefinition.SchemaOfCall(_demanded, format),
                JsonOpening = format.Opening,
                JsonClosing = format.Closing,
            },
        };
    }

    /// <summary>For one reply.</summary>
    public ReplyParser NewParser() => new(_thinking, _offer, _format.Thoughts);

    private static JsonObject VariablesOf(JsonElement? given)
    {
        const string Key = "chat_template_kwargs";
        if (given is not { } value)
            return [];
        var variables = RequestTools.NodeOf(value, Key) as JsonObject
            ?? throw ApiException.Invalid(Key, "give an object, as in {\"enable_thinking\": false}");
        foreach (var (name, _) in variables)
            if (OwnVariables.Contains(name) || name.EndsWith("_token", StringComparison.Ordinal))
                throw ApiException.Invalid(Key, $"the server sets {name} itself: leave it out");
        return variables;
    }
}
