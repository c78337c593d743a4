using SelfJudge.Answering.Benchmarks;
using SelfJudge.Preferences.Randomness;

namespace SelfJudge.Answering.Exercises;

/// <summary>A request with instructions, and two versions of one answer: one keeps them all, the other misses one or loops.</summary>
internal sealed record Exercise(Question Question, string Chosen, string Rejected);

/// <summary>Makes exercises out of a model's own answers. Every version is checked, so an edit that fails makes no exercise.</summary>
internal sealed class ExerciseMaker
{
    private const double EchoShare = 0.08, LoopShare = 0.12, WholeShare = 0.15;
    private const int MostAttempts = 1000;

    private readonly List<(Draft Draft, List<string> Sentences)> _drafts;
    private readonly ExerciseSplit _split;

    /// <exception cref="UserError">No answer can be edited.</exception>
    public ExerciseMaker(IEnumerable<Draft> drafts, ExerciseSplit split)
    {
        (_drafts, _split) = ([.. drafts.Select(d => (d, Prose.Clean(d.Text)))], split);
        _drafts.RemoveAll(d => d.Sentences.Count == 0);
        if (_drafts.Count == 0)
            throw Unusable();
    }

    /// <summary>Exercises whose keys count from 0. Each is a function of the drafts, the seed and its key.</summary>
    /// <param name="ofUnseenKinds">Whether their instructions are of the kinds that are never trained.</param>
    /// <exception cref="UserError">No answer can be edited.</exception>
    public IReadOnlyList<Exercise> Make(int count, ulong seed, bool ofUnseenKinds = false) => [.. Enumerable.Range(0, count).Select(key =>
    {
        var random = new CounterRandom(Seeds.Derive(seed, key));
        var instructions = ofUnseenKinds ? 1 : random.Pick([1, 1, 1, 2, 2, 3]);
        return Enumerable.Range(0, MostAttempts).Select(_ => Try(key, instructions, ofUnseenKinds, random))
            .FirstOrDefault(made => made is not null) ?? throw Unusable();
    })];

    private Exercise? Try(int key, int instructions, bool ofUnseenKinds, CounterRandom random)
    {
        // Most are short, where an instruction decides much of the text. Whole ones keep long answers alive.
        var (draft, sentences) = random.Pick(_drafts);
        draft = draft with { Text = string.Join(' ', random.Chance(WholeShare) ? sentences : sentences.Take(2 + random.Below(4))) };
        if (Prose.Keywords(draft.Text).Count == 0)
            return null;
        var (all, echoes) = (new Rules(draft, random), !ofUnseenKinds && random.Chance(EchoShare));
        var kinds = (ofUnseenKinds ? all.Unseen : all.Trained).SelectMany((group, i) => group.Select(draw => (Group: i, draw))).ToList();
        random.Shuffle(kinds);
        var drawn = kinds.DistinctBy(k => k.Group).Take(instructions - (echoes ? 1 : 0)).Select(k => (k.Group, Rule: k.draw())).ToList();
        var asked = string.Join(' ', drawn.Select(d => Wording(d.Rule, random)));
        var prompt = (random.Chance(0.15) ? $"{asked} {draft.Request}" : draft.Request + random.Pick([" ", " ", "\n"]) + asked).Trim();
        var rules = drawn.OrderBy(d => d.Group).Select(d => d.Rule).ToList();
        if (echoes)
        {
            rules.Add(Rules.Echo(prompt));
            prompt += random.Pick(["\n", "\n\n"]) + Wording(rules[^1], random);
        }
        var question = new Question(key, prompt, [.. rules.Select(r => r.Instruction)]);
        string Edited(string text, Rule? missed) => rules.Aggregate(text, (t, rule) => rule == missed ? rule.Miss(t) : rule.Keep(t));
        var chosen = Edited(draft.Text, null);
        var rejected = random.Chance(LoopShare) ? Edited(Looped(draft.Text), null) : Edited(draft.Text, random.Pick(rules));
        // An edit that removes sentences may leave nothing for the others to decorate.
        var hasContent = rules.TrueForAll(r => r.Keep(draft.Text).Length > 0 && r.Miss(draft.Text).Length > 0);
        return hasContent && SamplePairs.Faults(question, chosen) == 0 && SamplePairs.Faults(question, rejected) > 0
            ? new Exercise(question, chosen, rejected) : null;
    }

    // Held-out exercises draw from all wordings, the untrained one among them.
    private string Wording(Rule rule, CounterRandom random) =>
        rule.Wordings[random.Below(rule.Wordings.Length - (_split == ExerciseSplit.Train ? 1 : 0))];

    private static string Looped(string text) => string.Join(' ', [text, .. Enumerable.Repeat(TextUnits.Sentences(text)[^1], 2)]);

    private static UserError Unusable() =>
        new("the model's answers to everyday requests have no English sentences that could be edited: name a chat model with --model");
}
