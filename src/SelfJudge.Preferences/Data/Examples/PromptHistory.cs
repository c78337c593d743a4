using System.IO.Hashing;
using System.Runtime.InteropServices;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Preferences.Data.Examples;

/// <summary>What earlier runs have done with prompts, which it knows by their hashes.</summary>
internal sealed record PromptHistory
{
    public HashSet<UInt128> HeldOut { get; init; } = [];

    /// <summary>The prompts on the training side, and how often each was sampled or labelled.</summary>
    public Dictionary<UInt128, int> Uses { get; init; } = [];

    /// <summary>How many prompts were drawn from an endless sequence.</summary>
    public long Drawn { get; init; }

    /// <summary>Among a billion prompts, two of one key have a chance of 1e-21.</summary>
    public static UInt128 KeyOf(IEnumerable<Turn> prompt)
    {
        var text = string.Join('\0', prompt.Select(turn => $"{turn.Role}\0{turn.Content}"));
        return XxHash128.HashToUInt128(MemoryMarshal.AsBytes(text.AsSpan()));
    }

    public static PromptHistory OfUsed(IEnumerable<IEnumerable<Turn>> prompts) =>
        new() { Uses = prompts.CountBy(KeyOf).ToDictionary() };

    /// <summary>Both together. A held-out prompt that a batch has learned is held out no more.</summary>
    public PromptHistory With(PromptHistory other)
    {
        var uses = Uses.Concat(other.Uses).AggregateBy(use => use.Key, 0, (sum, use) => sum + use.Value).ToDictionary();
        return new()
        {
            HeldOut = [.. HeldOut.Union(other.HeldOut).Where(key => !uses.ContainsKey(key))],
            Uses = uses,
            Drawn = Drawn + other.Drawn,
        };
    }

    public bool Knows(UInt128 key) => HeldOut.Contains(key) || Uses.ContainsKey(key);
}
