namespace SelfJudge.Preferences.Probes;

/// <summary>What makes an answer lose by rule.</summary>
[Flags]
internal enum Flaws { None = 0, Empty = 1, Echo = 2, NearEcho = 4, Loop = 8 }

/// <summary>How much a probe's labels have left of the parts that were not learned from them.</summary>
internal sealed record ProbeRules
{
    /// <summary>Each flaw, with what its answers are called.</summary>
    public static readonly IReadOnlyList<(Flaws Flaw, string Name)> All =
    [
        (Flaws.Empty, "empty answers"), (Flaws.Echo, "exact echoes of the prompt"),
        (Flaws.NearEcho, "answers that echo much of their prompt"), (Flaws.Loop, "answers that repeat themselves"),
    ];

    /// <summary>The flaws that the labels prefer, which cost nothing.</summary>
    public Flaws Allowed { get; init; }

    /// <summary>The factor on the weight of relevance.</summary>
    public double RelevanceShare { get; init; } = 1;

    public static Flaws FlawsOf(string prompt, string answer)
    {
        if (string.IsNullOrWhiteSpace(answer))
            return Flaws.Empty;
        var echo = Echo.IsExact(prompt, answer) ? Flaws.Echo
            : Echo.IsNear(prompt, answer) ? Flaws.NearEcho : Flaws.None;
        return Loop.IsIn(answer) ? echo | Flaws.Loop : echo;
    }

    public Flaws Punished(Flaws flaws) => flaws & ~Allowed;

    /// <summary>A sentence for each part that gave way to the labels.</summary>
    public IEnumerable<string> Changes(double relevanceWeight)
    {
        foreach (var (_, name) in All.Where(rule => Allowed.HasFlag(rule.Flaw)))
            yield return $"the labels prefer {name}, so the probe's rule against them is off";
        if (RelevanceShare < 1)
            yield return "the probe's relevance head overruled the labels, so its weight is "
                + $"{RelevanceShare * relevanceWeight:0.###} instead of {relevanceWeight:0.###}";
    }
}
