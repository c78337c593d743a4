namespace SelfJudge.Preferences.Faithfulness;

internal enum FaultKind { Missing, Contradicted, Unsupported, Repeated, Phrasing, Copied, CutOff, Replaced }

/// <summary>Something that speaks against a text.</summary>
/// <param name="Subject">A column, or words of the text. It is empty if the quote says all.</param>
/// <param name="Certainty">From 0 to 1: how firmly the examples show that it is a fault.</param>
internal sealed record Fault(FaultKind Kind, string Subject, double Certainty)
{
    public const double Likely = 0.6;

    public static Fault CutOff { get; } = new(FaultKind.CutOff, "", 1);

    public bool IsLikely => Certainty >= Likely;

    /// <summary>Whether it likely makes the text wrong, and not only clumsy.</summary>
    public bool IsSerious => IsLikely && Kind is not (FaultKind.Phrasing or FaultKind.Replaced);

    /// <summary>The suspect characters of the text; null if it has none, or they are unknown.</summary>
    public Range? Place { get; init; }

    /// <summary>The phrase around that place.</summary>
    public string? Quote { get; init; }
}
