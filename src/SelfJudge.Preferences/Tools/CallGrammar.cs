using System.Text.Json;
using SelfJudge.Preferences.Grammars;

namespace SelfJudge.Preferences.Tools;

/// <summary>The calls that a model may write. It travels to the model's host as JSON.</summary>
/// <param name="Family">Names a <see cref="ToolFormat"/>.</param>
internal sealed record CallGrammar(string Family, IReadOnlyList<ToolDefinition> Tools)
{
    internal ToolFormat Format => ToolFormat.Known.First(format => format.Family == Family);

    public static CallGrammar Parse(string json) => JsonSerializer.Deserialize<CallGrammar>(json)!;

    public string ToJson() => JsonSerializer.Serialize(this);

    /// <summary>The state before the opening mark.</summary>
    /// <param name="isDemanded">Then there is one call, because a weak model would repeat it until it runs out of tokens.</param>
    /// <param name="answerSchema">The JSON that the model may write in place of calls, if any.</param>
    /// <exception cref="ArgumentException">That schema or a strict tool has a keyword that is not enforced.</exception>
    public GrammarState Start(bool isDemanded, string? answerSchema = null)
    {
        var (nodes, format) = (new GrammarBuilder(), Format);
        var json = new JsonGrammar(nodes);
        // Gemma's template sorts the arguments by name.
        var call = GrammarBuilder.Rule(end => nodes.Either(Tools.Select(tool =>
            Call(nodes, tool.Name, tool.Arguments(json, format.Arguments, !isDemanded || format.Arguments == Notation.Gemma), end))));
        var block = GrammarBuilder.Rule(end => nodes.Literal(format.Opening, nodes.Space(nodes.Spaced([format.IsList ? "[" : ""],
            nodes.Call(call, nodes.Repeated(after => nodes.Spaced([format.Separator!], nodes.Call(call, after)), 0,
                isDemanded || format.Separator is null ? 0 : null, Closed(format.IsList ? "]" : "", Closed(format.Closing, end))))))));
        return nodes.Start(isDemanded || answerSchema is null ? block : GrammarBuilder.Rule(end => nodes.Either(
            nodes.Repeated(after => nodes.Space(nodes.Call(block, after)), 1, format.Separator is null ? null : 1, end),
            nodes.Space(nodes.Call(json.Rule(answerSchema, Schema.Root(isStrict: true), Notation.Json, isAnyOrder: false), end)))));

        GrammarNode Closed(string mark, GrammarNode next) => mark == "" ? next : nodes.Space(nodes.Literal(mark, next));
    }

    private GrammarNode Call(GrammarBuilder nodes, string name, GrammarNode arguments, GrammarNode end) =>
        Format.Name is var (opening, closing) ? nodes.Literal(opening + name + closing, nodes.Call(arguments, end))
            : nodes.Spaced(["{", "\"name\":", $"{TextGrammar.Json(name)},", $"\"{Format.ArgumentsKey}\":"],
                nodes.Call(arguments, nodes.Space(nodes.Literal("}", end))));
}
