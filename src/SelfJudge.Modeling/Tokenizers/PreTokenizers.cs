using System.Text.Json;
using SelfJudge.Modeling.Tokenizers.Patterns;

namespace SelfJudge.Modeling.Tokenizers;

/// <summary>A stretch of text that becomes tokens by itself.</summary>
/// <param name="Begins">Whether the text begins with it.</param>
internal readonly record struct PreToken(string Text, bool Begins);

/// <summary>The steps of a <c>tokenizer.json</c> that cut a text into words.</summary>
internal static class PreTokenizers
{
    /// <summary>What ByteLevel cuts by: GPT-2's words.</summary>
    private const string Gpt2 = @"'s|'t|'re|'ve|'m|'ll|'d| ?\p{L}+| ?\p{N}+| ?[^\s\p{L}\p{N}]+|\s+(?!\S)|\s+";

    /// <exception cref="InvalidDataException">The step is not supported, or damaged.</exception>
    public static Func<PreToken, IEnumerable<PreToken>> Of(JsonElement step)
    {
        switch (step.Type())
        {
            case "ByteLevel":
                var words = step.Flag("use_regex") ?? true ? new Pattern(Gpt2) : null;
                var addsSpace = step.Flag("add_prefix_space") ?? true;
                return word =>
                {
                    if (addsSpace && !word.Text.StartsWith(' '))
                        word = word with { Text = ' ' + word.Text };
                    return (words is null ? [word] : Cut(word, words, "Isolated", isInverted: false))
                        .Select(w => w with { Text = ByteAlphabet.Spell(w.Text) });
                };
            case "Split":
                return Cutter(step.Pattern(), step.String("behavior") ?? "", step.Flag("invert") ?? false);
            case "Digits":
                return Cutter(Pattern.OfOne(Characters.Property("N")), step.Flag("individual_digits") ?? false ? "Isolated" : "Contiguous");
            case "Punctuation":
                return Cutter(Pattern.OfOne(Characters.Punctuation), step.String("behavior") ?? "Isolated");
            case "Whitespace":
                return Cutter(Pattern.OfRuns(Characters.Word, Characters.Word.Or(Characters.Space).Not()), "Removed", isInverted: true);
            case "WhitespaceSplit":
                return Cutter(Pattern.OfOne(Characters.Space), "Removed");
            case "BertPreTokenizer":
                var (spaces, marks) = (Pattern.OfOne(Characters.Space), Pattern.OfOne(Characters.Punctuation));
                return word => Cut(word, spaces, "Removed", false).SelectMany(w => Cut(w, marks, "Isolated", false));
            case "Metaspace":
                var scheme = MetaspaceScheme(step);
                var cut = step.Flag("split") ?? true ? Pattern.OfText("▁") : null;
                return word =>
                {
                    var text = word.Text.Replace(' ', '▁');
                    if ((scheme == "always" || scheme == "first" && word.Begins) && !text.StartsWith('▁'))
                        text = '▁' + text;
                    word = word with { Text = text };
                    return cut is null ? [word] : Cut(word, cut, "MergedWithNext", isInverted: false);
                };
            case var type:
                throw new InvalidDataException($"the pre-tokenizer {type} is not supported; supported are ByteLevel, Split, Digits, "
                    + "Punctuation, Whitespace, WhitespaceSplit, BertPreTokenizer, Metaspace and Sequence");
        }
    }

    /// <summary>Before which words Metaspace puts a space: always, first or never.</summary>
    /// <exception cref="InvalidDataException">It is another, or the space is not spelled U+2581.</exception>
    public static string MetaspaceScheme(JsonElement step)
    {
        var scheme = step.String("prepend_scheme") ?? (step.Flag("add_prefix_space") == false ? "never" : "always");
        return (step.String("replacement") ?? "▁") == "▁" && scheme is "always" or "first" or "never" ? scheme
            : throw new InvalidDataException(
                $"Metaspace with replacement {step.String("replacement")} and prepend_scheme {scheme} is not supported");
    }

    private static Func<PreToken, IEnumerable<PreToken>> Cutter(Pattern pattern, string behavior, bool isInverted = false) =>
        behavior is "Isolated" or "Removed" or "Contiguous" or "MergedWithPrevious" or "MergedWithNext"
            ? word => Cut(word, pattern, behavior, isInverted)
            : throw new InvalidDataException($"a pre-tokenizer has the behavior '{behavior}', which is unknown");

    // Cuts where a pattern matches; the behavior says what becomes of the matches.
    private static IEnumerable<PreToken> Cut(PreToken word, Pattern pattern, string behavior, bool isInverted)
    {
        var text = word.Text;
        var begin = 0;
        var previous = (bool?)null;
        foreach (var (start, end, matches) in pattern.Parts(text))
        {
            var isMatch = matches != isInverted;
            var joins = behavior switch
            {
                "Contiguous" => previous == isMatch,
                "MergedWithPrevious" => isMatch && previous == false,
                "MergedWithNext" => !isMatch && previous == true,
                _ => false,
            };
            if (start > begin && !joins)
            {
                yield return new PreToken(text[begin..start], word.Begins && begin == 0);
                begin = start;
            }
            if (behavior == "Removed" && isMatch)
                begin = end;
            previous = isMatch;
        }
        if (begin < text.Length)
            yield return new PreToken(begin == 0 ? text : text[begin..], word.Begins && begin == 0);
    }
}
