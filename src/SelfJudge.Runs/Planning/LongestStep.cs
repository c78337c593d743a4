using SelfJudge.Modeling.Learning;
using SelfJudge.Modeling.Tokenizers;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Learning;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Stages;

namespace SelfJudge.Runs.Planning;

/// <summary>
/// The most demanding step of a stage: one that has all the longest items of its data. Length is counted in characters, so that only those
/// items have to be tokenized.
/// </summary>
internal sealed class LongestStep(Recipe recipe, StageRecipe stage, TrainingData data, PromptEncoder encoder)
{
    // The built-in world has endless prompts. This many show how long they get.
    private const int PromptsLookedAt = 2000;

    private static readonly bool[] BothOrders = [false, true];

    public PromptEncoder Encoder => encoder;

    public bool IsOnPrompts => stage.Spec.IsRollout;

    /// <summary>The material of a stage that does not sample.</summary>
    public StepMaterial Material() =>
        stage.Spec.Data == StepData.Pairs ? new StepMaterial { Pairs = Offline() } : new StepMaterial { Examples = Supervised() };

    private IReadOnlyList<SupervisedExample> Supervised() =>
    [
        .. Longest(stage.PolicyExamples == 0 ? [] : data.Answers, p => Characters(p.Prompt) + p.Chosen.Length, stage.PolicyExamples)
            .Select(p => ExampleBuilder.Policy(encoder, p)),
        .. (stage.JudgePairs == 0 ? [] : recipe.TemplatesOf(stage).Select(JudgeTemplate.ByName)).SelectMany(t =>
            Longest(data.JudgePairs(t, stage.Rationale), p =>
                Characters(p.Prompt) + p.Chosen.Length + p.Rejected.Length
                    + (stage.Rationale ? (p.ChosenRationale?.Length ?? 0) + (p.RejectedRationale?.Length ?? 0) : 0), stage.JudgePairs)
                .SelectMany(p => BothOrders.Select(swapped => ExampleBuilder.Judge(encoder, t, p, swapped, stage.Rationale)))),
    ];

    private IReadOnlyList<PreferencePair> Offline() =>
        [.. Longest(data.Pairs, p => 2 * Characters(p.Prompt) + p.Chosen.Length + p.Rejected.Length, stage.Prompts)
            .Select(p => ExampleBuilder.Pair(encoder, p))];

    /// <summary>The prompts of a stage that samples.</summary>
    public IReadOnlyList<IReadOnlyList<Turn>> Prompts() =>
        Longest(Enumerable.Range(0, Math.Min(data.PromptCount ?? PromptsLookedAt, 1_000_000)).Select(n => data.Prompt(n)), Characters,
            stage.Prompts);

    /// <summary>The stage's ordinary steps.</summary>
    public StageBatches Typical { get; } = new(recipe, stage, data, encoder);

    // Returns the longest items, longest first; among equally long ones the earlier wins. It reads the items once and holds no more than it
    // returns.
    internal static List<T> Longest<T>(IEnumerable<T> items, Func<T, int> characters, int count)
    {
        var kept = new PriorityQueue<T, (int Characters, int Earlier)>();
        foreach (var (i, item) in items.Index())
        {
            kept.Enqueue(item, (characters(item), -i));
            if (kept.Count > count)
                kept.Dequeue();
        }
        List<T> longest = [.. kept.UnorderedItems.OrderByDescending(k => k.Priority).Select(k => k.Element)];
        // If the data has fewer items than a step takes, they repeat within the step.
        return longest.Count == 0 ? [] : [.. Enumerable.Range(0, count).Select(i => longest[i % longest.Count])];
    }

    private static int Characters(IReadOnlyList<Turn> turns) => turns.Sum(t => t.Content.Length);
}
