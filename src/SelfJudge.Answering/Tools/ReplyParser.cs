using SelfJudge.Preferences.Templates;
using SelfJudge.Preferences.Tools;

namespace SelfJudge.Answering.Tools;

/// <summary>A reply, or what is new of it, by kind.</summary>
internal sealed record ReplyParts(string Thoughts, string Text, IReadOnlyList<ToolCall> Calls);

/// <summary>Whether a reply begins with thoughts.</summary>
internal enum Thinking
{
    Never,

    /// <summary>If it opens them itself.</summary>
    Possibly,

    /// <summary>Its prompt has opened them.</summary>
    Begun,
}

/// <summary>The tools that a reply may call.</summary>
internal sealed record ToolOffer(ToolFormat Format, IReadOnlyList<ToolDefinition> Tools, int MostCalls);

/// <summary>
/// Takes one reply apart into thoughts, text and calls of tools as it comes. The result does not depend on where its pieces were cut. Calls
/// are given when the reply ends; what only looked like one is then text.
/// </summary>
internal sealed class ReplyParser(Thinking thinking, ToolOffer? tools, ThoughtMarks? marks = null)
{
    private readonly ThoughtMarks _marks = marks ?? ThoughtMarks.Think;
    private Part _part = thinking switch { Thinking.Possibly => Part.Unknown, Thinking.Begun => Part.Thoughts, _ => Part.Text };
    private string _held = "";
    private bool _skipsSpace = thinking == Thinking.Begun, _hasText;

    private enum Part { Unknown, Thoughts, Text, Calls }

    private string ThoughtOpening => _marks.Opening + _marks.Label;

    public ReplyParts Feed(string piece, bool isLast)
    {
        _held += piece;
        if (_part == Part.Unknown)
            Open(isLast);
        var thoughts = _part == Part.Thoughts ? Thoughts(isLast) : "";
        var text = _part == Part.Text ? Text(isLast) : "";
        if (_part != Part.Calls || !isLast)
            return new ReplyParts(thoughts, text, []);
        var (calls, rest) = tools!.Format.Parse(_held, tools.Tools);
        return new ReplyParts(thoughts, text + (calls.Count > 0 && rest.Length > 0 && _hasText ? "\n" : "") + rest,
            [.. calls.Take(tools.MostCalls)]);
    }

    private void Open(bool isLast)
    {
        var said = _held.TrimStart();
        if (said.StartsWith(ThoughtOpening, StringComparison.Ordinal))
            Pass(ThoughtOpening, Part.Thoughts);
        else if (isLast || !ThoughtOpening.StartsWith(said, StringComparison.Ordinal))
            _part = Part.Text;
    }

    private string Thoughts(bool isLast)
    {
        var (thoughts, isClosed) = TakeUntil(_marks.Closing, isLast);
        if (isClosed)
            Pass(_marks.Closing, Part.Text);
        return thoughts;
    }

    private string Text(bool isLast)
    {
        var (text, isCall) = tools?.Format.Opening switch
        {
            [_, ..] opening => TakeUntil(opening, isLast),
            // Such a call is the whole answer, so the first character decides.
            "" when !_hasText && _held.TrimStart() is "" or ['{', ..] => TakeUntil("{", isLast),
            _ => TakeUntil(null, isLast: true),
        };
        _hasText |= text.Length > 0;
        if (isCall)
            _part = Part.Calls;
        return text;
    }

    private void Pass(string mark, Part next)
    {
        _held = _held.TrimStart()[mark.Length..];
        _skipsSpace = true;
        _part = next;
    }

    // Holds back what may yet become the mark, and the white space before it.
    private (string Text, bool IsFound) TakeUntil(string? mark, bool isLast)
    {
        if (_skipsSpace)
        {
            _held = _held.TrimStart();
            _skipsSpace = _held.Length == 0;
        }
        var at = mark is null ? -1 : _held.IndexOf(mark, StringComparison.Ordinal);
        var text = at < 0 && isLast ? _held : _held[..(at >= 0 ? at : StartOf(mark!))].TrimEnd();
        _held = _held[text.Length..];
        return (text, at >= 0);
    }

    // Where the longest end of what is held begins that is a beginning of the mark.
    private int StartOf(string mark)
    {
        var start = Math.Max(0, _held.Length - mark.Length);
        while (!mark.AsSpan().StartsWith(_held.AsSpan(start)))
            start++;
        return start;
    }
}
