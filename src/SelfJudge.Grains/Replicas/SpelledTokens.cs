using System.Text;
using SelfJudge.Abstractions;
using SelfJudge.Modeling.Tokenizers;

namespace SelfJudge.Grains.Replicas;

/// <summary>The special tokens that a request wants written out in its replies.</summary>
internal sealed class SpelledTokens(ReplyRequest request, TextTokenizer tokenizer)
{
    private readonly Dictionary<int, string> _names =
        request.Spelled.Distinct().Where(tokenizer.SpecialTokens.ContainsKey).ToDictionary(name => tokenizer.SpecialTokens[name]);

    /// <summary>Null for any other token.</summary>
    public string? NameOf(int id) => _names.GetValueOrDefault(id);

    /// <summary>What any token adds to a reply.</summary>
    public ReadOnlySpan<byte> BytesOf(int id) =>
        tokenizer.BytesOf(id).Span is { Length: > 0 } bytes ? bytes : Encoding.UTF8.GetBytes(NameOf(id) ?? "");
}
