namespace SelfJudge.World;

/// <summary>The words that all worlds share, so that the same dialogue and judge templates work in each of them.</summary>
public static class Vocabulary
{
    public static IReadOnlyList<string> SpecialTokens { get; } = ["</s>", "<unk>", "<user>", "<assistant>", "<judge>"];

    /// <summary>The words of the judge template that prompts and answers do not have, and the grades of rationales.</summary>
    private const string JudgeWords = "A B better overall helpfulness honesty instruction truthfulness poor fair good";

    /// <summary>The special tokens, then the words of judgments and of a world's texts.</summary>
    internal static IReadOnlyList<string> Of(IEnumerable<string> texts) =>
    [
        .. SpecialTokens,
        .. texts.Prepend(JudgeWords).SelectMany(text => text.Split(' ')).Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal),
    ];
}
