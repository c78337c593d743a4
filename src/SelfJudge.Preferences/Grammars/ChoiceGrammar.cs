namespace SelfJudge.Preferences.Grammars;

/// <summary>One of some texts, and nothing else.</summary>
internal static class ChoiceGrammar
{
    public static GrammarState Start(IEnumerable<string> choices)
    {
        var nodes = new GrammarBuilder();
        return nodes.Start(GrammarBuilder.Rule(end =>
        {
            // Many tokenizers begin an answer with a blank.
            var choice = nodes.Either(choices.Select(text => nodes.Literal(text, end)));
            return nodes.Either(choice, nodes.Literal(" ", choice));
        }));
    }
}
