using System.Text.Json;
using Microsoft.Extensions.AI;
using SelfJudge.Abstractions;
using SelfJudge.Preferences.Grammars;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Answering.Replies;

/// <summary>Reads the messages of Microsoft.Extensions.AI as a dialogue.</summary>
internal static class ChatTurns
{
    /// <exception cref="NotSupportedException">A message holds something other than text, thoughts, calls and their results.</exception>
    public static List<Turn> Of(IEnumerable<ChatMessage> messages) => [.. messages.SelectMany(Of)];

    /// <summary>
    /// The prompt of a dialogue. A last turn of the assistant's is the beginning of the answer. The model's template decides which orders
    /// of roles it takes before that.
    /// </summary>
    /// <exception cref="ArgumentException">There is no message to answer.</exception>
    public static ReplyPrompt PromptOf(List<Turn> turns) => turns switch
    {
        [.., { Role: not Role.Assistant }] => new ReplyPrompt(turns),
        [.., { Role: not Role.Assistant }, var begun] => new ReplyPrompt(turns[..^1], begun.Content),
        _ => throw new ArgumentException("end the messages with a user's or a system message, or with the beginning of the answer to one"),
    };

    private static List<Turn> Of(ChatMessage message)
    {
        var contents = message.Contents;
        List<Turn> results = [.. contents.OfType<FunctionResultContent>().Select(given => ToolTurns.Result(given.CallId,
            given.Result is string or JsonElement { ValueKind: JsonValueKind.String } ? $"{given.Result}" : Json(given.Result)))];
        if (results.Count > 0 && results.Count == contents.Count)
            return results;
        if (Roles.Find(message.Role.Value == "developer" ? "system" : message.Role.Value) is not { } role
            || !contents.All(content => content is TextContent or UsageContent or TextReasoningContent or FunctionCallContent))
            throw new NotSupportedException($"a message of the role {message.Role} cannot be read: send only text, thoughts and calls, by "
                + $"{Roles.Known}, or the results of calls");
        var calls = contents.OfType<FunctionCallContent>()
            .Select(call => (call.CallId, new ToolCall(call.Name, call.Arguments is null ? "" : Json(call.Arguments)))).ToList();
        var thoughts = string.Concat(contents.OfType<TextReasoningContent>().Select(thought => thought.Text));
        return [calls.Count == 0 ? new Turn(role, message.Text) : ToolTurns.Calling(message.Text, thoughts is "" ? null : thoughts, calls)];
    }

    private static string Json(object? value) => TextGrammar.Json(JsonSerializer.SerializeToElement(value, AIJsonUtilities.DefaultOptions));
}
