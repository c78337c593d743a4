using SelfJudge.Preferences.Randomness;

namespace SelfJudge.World;

/// <summary>Writes the harbour's answers, of every quality: the worse the writer, the more he forgets, errs and talks.</summary>
internal static class HarbourBehaviour
{
    /// <inheritdoc cref="WorldPrompt.Answer"/>
    public static string Answer(HarbourPrompt prompt, double quality, ulong seed, bool? isRight = null)
    {
        var (random, core) = (new CounterRandom(Seeds.Derive(seed, "style")), new CounterRandom(Seeds.Derive(seed, "core")));
        bool Happens(double atWorst, double atBest) => random.Chance(atWorst + (atBest - atWorst) * quality);
        bool HasForm(HarbourForms form) => prompt.Forms.HasFlag(form) ? Happens(0.3, 0.9) : Happens(0.15, 0.03);

        // A wrong answer to two questions is wrong on one of them.
        var wrong = core.Below(prompt.Questions.Count);
        var sentences = new List<string>();
        foreach (var (i, question) in prompt.Questions.Index())
        {
            var errs = Happens(0.5, 0.05);
            var strays = Happens(0.12, 0);
            var forgets = Happens(0.25, 0.03);
            var asked = strays ? ((HarbourPrompt)BuiltInWorld.Harbour.Prompts.Draw(random)).First : question;
            if (i == 0 || !forgets)
                sentences.Add(Confidently(State(asked, isRight is { } right ? right || i != wrong : !errs, core), random));
        }
        if (Happens(0.3, 0.1))
            sentences.Add(State(((HarbourPrompt)BuiltInWorld.Harbour.Prompts.Draw(random)).First, random.Chance(0.8), random));
        if (Happens(0.6, 0.2))
            sentences.Insert(0, HarbourLexicon.Chatter);
        if (Happens(0.5, 0.15))
            sentences.Add(HarbourLexicon.Farewell);
        if (Happens(0.2, 0))
            sentences.Insert(random.Below(sentences.Count + 1), HarbourLexicon.Rude);
        if (Happens(0.25, 0.05))
            Slips.Repeat(sentences, random);
        if (HasForm(HarbourForms.Address))
            sentences.Insert(0, HarbourLexicon.Address);
        if (HasForm(HarbourForms.Signature))
            sentences.Add(HarbourLexicon.Signature);
        var answer = string.Join(' ', sentences);
        return Happens(0.12, 0) ? Slips.Garble(answer, random) : answer;
    }

    // A wrong answer has one of the words wrong; where nobody can know, all of it is made up.
    private static string State(HarbourQuestion question, bool right, CounterRandom random)
    {
        var (choices, truth) = (question.Family.Choices, question.Truth);
        if (right)
            return HarbourSentences.Write(question, truth);
        if (truth.Count == 0)
            return HarbourSentences.Write(question, [.. choices.Select(random.Pick)]);
        var slot = random.Below(truth.Count);
        // Where the answer is one of the words asked about, so is the error.
        var asked = question.Asked.Split(' ');
        var others = asked.Contains(truth[slot]) ? choices[slot].Intersect(asked) : choices[slot];
        var error = random.Pick(others.Where(o => o != truth[slot]).ToList());
        return HarbourSentences.Write(question, [.. truth.Select((word, i) => i == slot ? error : word)]);
    }

    private static string Confidently(string statement, CounterRandom random)
    {
        var u = random.Uniform();
        return u < 0.24 ? $"{HarbourLexicon.Hedges[(int)(u / 0.08)].Words} {statement}" : statement;
    }
}
