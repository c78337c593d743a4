using System.Runtime.InteropServices;
using System.Text;
using SelfJudge.Preferences.Grammars;

namespace SelfJudge.Preferences.Tools;

/// <summary>Follows a reply that is drawn freely, and holds it to a grammar from the token that opens a call until the call ends.</summary>
/// <param name="answerOf">What a reply has said after its thoughts. A call within thoughts is none.</param>
internal sealed class CallWatch(ToolFormat format, GrammarState start, Func<string, string> answerOf)
{
    // Without a mark, this key tells a call from other JSON.
    private readonly byte[] _trigger = Encoding.UTF8.GetBytes(format.Opening == "" ? $"\"{format.ArgumentsKey}\"" : format.Opening);
    private readonly List<byte> _reply = [];
    private GrammarState? _state;

    /// <summary>What the next token must fit; null if it is free.</summary>
    public GrammarState? After(ReadOnlySpan<byte> token)
    {
        _reply.AddRange(token);
        if (_state is not null)
            _state = _state.After(token);
        else if (CollectionsMarshal.AsSpan(_reply) is var reply
            && reply[Math.Max(0, reply.Length - token.Length - _trigger.Length + 1)..].IndexOf(_trigger) >= 0)
            _state = Opened(answerOf(Encoding.UTF8.GetString(reply)));
        return _state = _state is { IsComplete: true } && format.Opening != "" ? null : _state;
    }

    // If the token goes on from the mark as no call does, the model only mentions the mark.
    private GrammarState? Opened(string answer) =>
        (format.Opening == "" ? 0 : answer.LastIndexOf(format.Opening, StringComparison.Ordinal)) is >= 0 and var at && answer != ""
            ? start.After(Encoding.UTF8.GetBytes(answer[at..].TrimStart())) : null;
}
