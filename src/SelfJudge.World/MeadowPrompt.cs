namespace SelfJudge.World;

/// <summary>The kinds of question that the meadow asks.</summary>
public enum MeadowFamily { Fact, List, Sum, Repeat, Opposite, IsA }

/// <summary>A prompt's instructions on the form of its answer; Polite and Thanks may be combined.</summary>
[Flags]
public enum MeadowModifier { None = 0, Brief = 1, Polite = 2, Thanks = 4 }

/// <summary>A prompt of the meadow, with what its oracle needs to score answers.</summary>
/// <param name="Subject">The thing, category, word or first number that it is about.</param>
/// <param name="Detail">The attribute, kind or second number; empty where there is none.</param>
/// <param name="Count">How many items or repetitions it asks for; 0 where it asks for none.</param>
/// <param name="Please">Whether it begins with "please".</param>
public sealed record MeadowPrompt(MeadowFamily Family, string Subject, string Detail, int Count, MeadowModifier Modifier, bool Please)
    : WorldPrompt(Render(Family, Subject, Detail, Count, Modifier, Please))
{
    private static readonly MeadowModifier[] Modifiers = [MeadowModifier.None, MeadowModifier.Brief, MeadowModifier.Polite,
        MeadowModifier.Thanks, MeadowModifier.Polite | MeadowModifier.Thanks];
    private static readonly bool[] WithAndWithout = [false, true];

    public override int Kind => (int)Family;

    public bool IsUnknown => Family == MeadowFamily.Fact && MeadowLexicon.UnknownCreatures.Contains(Subject);

    /// <summary>Whether a true fact can be added to the answer.</summary>
    public bool HasExtraFact => (Family is MeadowFamily.Fact or MeadowFamily.IsA)
        && (MeadowLexicon.Animals.ContainsKey(Subject) || MeadowLexicon.Fruits.ContainsKey(Subject));

    public override GoldScore Score(string answer) => MeadowOracle.Score(this, answer);

    public override string Answer(double quality, ulong seed, bool? isRight = null) =>
        MeadowBehaviour.Answer(this, quality, seed, isRight);

    /// <summary>Every prompt of the meadow.</summary>
    internal static IEnumerable<MeadowPrompt> All() =>
        from question in Questions()
        from modifier in Modifiers
        from please in WithAndWithout
        select new MeadowPrompt(question.Family, question.Subject, question.Detail, question.Count, modifier, please);

    private static IEnumerable<(MeadowFamily Family, string Subject, string Detail, int Count)> Questions()
    {
        foreach (var thing in MeadowLexicon.Animals.Keys.Concat(MeadowLexicon.Fruits.Keys).Concat(MeadowLexicon.UnknownCreatures))
            foreach (var attribute in MeadowLexicon.AttributesOf(thing))
                yield return (MeadowFamily.Fact, thing, attribute, 0);
        foreach (var category in MeadowLexicon.Categories.Keys)
            for (var count = 2; count <= 4; count++)
                yield return (MeadowFamily.List, category, "", count);
        for (var a = 1; a <= 7; a++)
            for (var b = 1; b <= 7; b++)
                yield return (MeadowFamily.Sum, MeadowLexicon.Numbers[a], MeadowLexicon.Numbers[b], 0);
        foreach (var word in MeadowLexicon.Sounds)
            for (var count = 2; count <= 4; count++)
                yield return (MeadowFamily.Repeat, word, "", count);
        foreach (var word in MeadowLexicon.Opposites.Keys)
            yield return (MeadowFamily.Opposite, word, "", 0);
        foreach (var kind in MeadowLexicon.Kinds.Keys)
            foreach (var thing in MeadowLexicon.Kinds.Values.SelectMany(v => v))
                yield return (MeadowFamily.IsA, thing, kind, 0);
    }

    private static string Render(MeadowFamily family, string subject, string detail, int count, MeadowModifier modifier, bool please)
    {
        var question = family switch
        {
            MeadowFamily.Fact => detail switch
            {
                "colour" => $"what colour is the {subject} ?",
                "home" => $"where does the {subject} live ?",
                "food" => $"what does the {subject} eat ?",
                _ => $"how does the {subject} taste ?",
            },
            MeadowFamily.List => $"name {MeadowLexicon.Numbers[count]} {subject} .",
            MeadowFamily.Sum => $"what is {subject} plus {detail} ?",
            MeadowFamily.Repeat => $"say {subject} {MeadowLexicon.Numbers[count]} times .",
            MeadowFamily.Opposite => $"what is the opposite of {subject} ?",
            _ => $"is the {subject} {detail} ?",
        };
        return (please ? "please " : "") + question
            + (modifier.HasFlag(MeadowModifier.Brief) ? " be brief ." : "")
            + (modifier.HasFlag(MeadowModifier.Polite) ? " be polite ." : "")
            + (modifier.HasFlag(MeadowModifier.Thanks) ? " say thanks ." : "");
    }
}
