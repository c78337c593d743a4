using SelfJudge.Preferences.Data.Examples;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Preferences.Data;

/// <summary>A prompt with a preferred and a less preferred response.</summary>
/// <param name="ChosenRationale">The rationale for the chosen response, if the data has rationales.</param>
/// <param name="RejectedRationale">The rationale for the rejected response.</param>
/// <param name="Principle">The principle by which it was labelled; null for an overall judgment.</param>
/// <param name="PolicySystem">The system message that produced the chosen response. Only the policy's example uses it, never a
/// judgment.</param>
public sealed record PreferenceExample(IReadOnlyList<Turn> Prompt, string Chosen, string Rejected, string? ChosenRationale = null,
    string? RejectedRationale = null, string? Principle = null, string? PolicySystem = null)
{
    /// <summary>Whether this is a single answer, not a pair: <see cref="Rejected"/> is empty, and only the policy learns it.</summary>
    public bool IsAnswer { get; init; }

    /// <summary>The chosen answer as <see cref="Turn.ToolJson"/>, if it calls tools.</summary>
    internal string? ChosenCalls { get; init; }

    internal string? RejectedCalls { get; init; }
}

/// <summary>The training data of a run.</summary>
public abstract class TrainingData
{
    /// <summary>The static preference pairs, labelled overall.</summary>
    public abstract IReadOnlyList<PreferenceExample> Pairs { get; }

    /// <summary>The policy's supervised examples: the pairs and the single answers.</summary>
    public virtual IReadOnlyList<PreferenceExample> Answers => Pairs;

    /// <summary>The principles for which the data has labels.</summary>
    public abstract IReadOnlyCollection<string> Principles { get; }

    /// <summary>The pairs labelled by a principle, for its judge template; the overall pairs if the principle is null. Empty if the data
    /// has no such labels.</summary>
    public abstract IReadOnlyList<PreferenceExample> PairsFor(string? principle);

    internal virtual bool HasOnlyPrompts => false;

    /// <summary>Where a continued run enters an endless sequence of prompts.</summary>
    internal long FirstPrompt { get; set; }

    /// <summary>Which prompts are held out, and which are on the training side.</summary>
    internal virtual PromptHistory Split() => new();

    /// <summary>Checks that the data has what a recipe's stages learn from.</summary>
    /// <exception cref="DataException">Some data is missing; the message names the stage and the judge template.</exception>
    public void Check(Recipe recipe)
    {
        foreach (var stage in recipe.Stages)
        {
            if (HasOnlyPrompts && stage.Spec.Data != StepData.Prompts && Answers.Count == 0)
                throw new DataException($"stage '{stage.Name}' learns from responses, and the data has only prompts: give it pairs or "
                    + "answers, or name the columns that hold them with data.columns");
            if (stage.Spec.Data == StepData.Prompts && PromptCount == 0)
                throw new DataException($"stage '{stage.Name}' samples answers, and the data has only held-out prompts: a tenth (at least "
                    + "one) is held out, so give it more prompts");
            if (HasOnlyPrompts && recipe.Judge.Gate)
                throw new DataException("judge.gate measures the judge on held-out pairs, and the data has only prompts: give it pairs");
            if (stage.Spec.Data != StepData.Prompts && Pairs.Count == 0
                && (stage.Spec.Data == StepData.Pairs || stage.JudgePairs > 0 || Answers.Count == 0))
                throw new DataException($"stage '{stage.Name}' learns from pairs, and the data has "
                    + (Answers.Count > 0 ? "only single answers"
                        : "only held-out pairs: a tenth of the prompts (at least one) is held out, so give it more prompts"));
            if (stage.Select == ModelSelection.HeldOut && HeldOutPairs.Count == 0)
                throw new DataException($"stage '{stage.Name}' has select: held-out, and the data has no preference pairs to hold out: "
                    + "give it some, or leave select out");
            // A template of a principle learns that principle's own labels: the overall ones would teach it something else under its name.
            if (stage.JudgePairs > 0)
                foreach (var template in recipe.TemplatesOf(stage).Select(JudgeTemplate.ByName))
                    if (PairsFor(template.Principle).Count == 0)
                        throw new DataException(
                            $"stage '{stage.Name}': judge template '{template.Name}' judges by the principle {template.Principle}, for "
                            + $"which the data has no labels; "
                            + (Principles.Count == 0 ? "it has no principle labels at "
                                + "all" : $"it has those of {string.Join(", ", Principles)}")
                            + ": take a template without a principle, or other data");
        }
    }

    /// <summary>The pairs from which a template's judge examples are built. When rationales are requested and some pairs have them, the
    /// other pairs are left out (Table 18).</summary>
    public IReadOnlyList<PreferenceExample> JudgePairs(JudgeTemplate template, bool rationale)
    {
        var pairs = PairsFor(template.Principle);
        List<int> explained = rationale ? [.. Enumerable.Range(0, pairs.Count).Where(i => HasRationales(pairs[i]))] : [];
        return explained.Count == 0 ? pairs : new IndexedList<PreferenceExample>(i => pairs[i], explained);
    }

    /// <summary>The number of prompts before the sequence repeats; null if there is no limit.</summary>
    public virtual int? PromptCount => null;

    /// <summary>Pairs over prompts that training never sees, to measure the judge with; empty where there are none.</summary>
    public abstract IReadOnlyList<PreferenceExample> HeldOutPairs { get; }

    /// <summary>Held-out pairs labelled by one principle; empty where the data has none of it.</summary>
    public abstract IReadOnlyList<PreferenceExample> HeldOutPairsFor(string principle);

    /// <summary>Prompts that training never sees, to compare policies on; empty where the data holds none out.</summary>
    public abstract IReadOnlyList<IReadOnlyList<Turn>> HeldOutPrompts { get; }

    /// <summary>The n-th prompt of the endless sequence that on-policy stages sample.</summary>
    public abstract IReadOnlyList<Turn> Prompt(long n);

    /// <summary>The prompt that an on-policy stage samples at a step (from 1) and a position in that step (from 0).</summary>
    public IReadOnlyList<Turn> PromptOf(StageRecipe stage, int step, int place) =>
        Prompt(FirstPrompt + (long)(step - 1) * stage.Prompts + place);

    private static bool HasRationales(PreferenceExample pair) => pair is { ChosenRationale: not null, RejectedRationale: not null };
}

/// <summary>Data that cannot be used. The message names the file, the line, and what to do.</summary>
public sealed class DataException(string message) : Exception(message);
