using System.Security.Cryptography;
using System.Text.Json.Nodes;
using SelfJudge.Abstractions;
using SelfJudge.Answering.Tools;
using SelfJudge.Preferences.Templates;
using SelfJudge.Preferences.Tools;

namespace SelfJudge.Answering.Replies;

/// <summary>The tools of one request.</summary>
/// <param name="Demanded">The reply must call one of these, if there are any.</param>
internal sealed record ToolChoice(List<ToolDefinition> Offered, List<ToolDefinition> Demanded, bool AllowsSeveral);

/// <summary>One request's dialogue with its tools and template variables, and the way to read the replies to it.</summary>
internal sealed class ChatSetup
{
    private readonly ChatFormat _format;
    private readonly ToolChoice _tools;
    private readonly Thinking _thinking;

    /// <param name="hasSchema">Whether the answer is held to a JSON schema.</param>
    /// <exception cref="NotSupportedException">The model knows no tools.</exception>
    public ChatSetup(List<Turn> turns, ChatFormat format, ToolChoice tools, JsonObject variables, bool hasSchema)
    {
        _format = format;
        _tools = tools;
        HasTools = tools.Offered.Count > 0 || turns.Exists(ToolTurns.IsOfTool);
        if (HasTools && format.Tools is null)
            throw new NotSupportedException("this model's chat template has no tool calls in a known format ("
                + $"{string.Join(", ", ToolFormat.Known.Select(known => known.Family))}): leave them out, or use another --template");
        if (turns is [.., { Role: Role.Assistant } last] && (tools.Offered.Count > 0 || ToolTurns.IsOfTool(last)))
            throw new ArgumentException("messages: with tools, end the messages with a user's message or a tool's result");
        if (tools.Offered.Count > 0)
            variables["tools"] = new JsonArray([.. tools.Offered.Select(tool => tool.ToJson())]);
        var prompt = ChatTurns.PromptOf(format.Fitted(turns));
        Prompt = prompt with { Turns = ToolTurns.With(prompt.Turns!, variables) };
        _thinking = Prompt.Text == "" && tools.Demanded.Count == 0 && !hasSchema ? format.ThinkingAfter(Prompt.Turns) : Thinking.Never;
    }

    public ReplyPrompt Prompt { get; }

    public bool HasTools { get; }

    /// <summary>An id for a call. Mistral's templates accept only nine letters or digits.</summary>
    public static string NewCallId() => RandomNumberGenerator.GetHexString(9, lowercase: true);

    /// <summary>The request with its calls held to their schemas.</summary>
    public ReplyRequest Prepare(ReplyRequest request) => _tools.Offered.Count == 0 ? request : request with
    {
        Spelled = [.. _format.Tools!.Marks],
        Steering = (request.Steering ?? new()) with
        {
            IgnoreEos = request.Steering?.IgnoreEos == true && _tools.Demanded.Count == 0,
            Calls = new CallGrammar(_format.Tools.Family, _tools.Demanded.Count > 0 ? _tools.Demanded : _tools.Offered).ToJson(),
            DemandsCall = _tools.Demanded.Count > 0,
        },
    };

    /// <summary>For one reply.</summary>
    public ReplyParser NewParser() => new(_thinking,
        _tools.Offered.Count == 0 ? null : new ToolOffer(_format.Tools!, _tools.Offered, _tools.AllowsSeveral ? int.MaxValue : 1),
        _format.Thoughts);
}
