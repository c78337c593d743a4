using SelfJudge.Modeling.Learning;
using SelfJudge.Modeling.Tokenizers;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Learning;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Stages;

namespace SelfJudge.Runs.Planning;

/// <summary>A note on data that does not fit a stage, shown before the first step.</summary>
/// <param name="IsWarning">Whether enough is affected to warn the user.</param>
public sealed record FitNote(string Text, bool IsWarning);

/// <summary>Whether a recipe's stages fit their data: steps larger than the data, and sequences longer than the model takes.</summary>
public static class DataFit
{
    /// <summary>The share of truncated sequences above which the user is warned.</summary>
    public const double WarnAbove = 0.2;

    // This many pairs give the share to within about 4 %, and take a second or two.
    private const int LookedAt = 500;

    /// <summary>Finds steps that take more items than the data has, so that items repeat within a step.</summary>
    public static IReadOnlyList<FitNote> Steps(Recipe recipe, TrainingData data)
    {
        var notes = new List<FitNote>();
        foreach (var stage in recipe.Stages)
        {
            void Compare(string key, int asked, int there, string what)
            {
                if (asked > there && there > 0 && recipe.Batch is null)
                    notes.Add(new FitNote($"{stage.Name}: a step takes {asked:N0} {what} ({key}), and the data has {there:N0}: "
                        + "examples repeat within a step", true));
            }
            if (stage.Spec.IsRollout)
                Compare("prompts", stage.Prompts, data.PromptCount ?? int.MaxValue, "prompts");
            else if (stage.Spec.Data == StepData.Pairs)
                Compare("prompts", stage.Prompts, data.Pairs.Count, "pairs");
            else
            {
                Compare("policy_examples", stage.PolicyExamples, data.Answers.Count, "answers");
                foreach (var template in stage.JudgePairs == 0 ? [] : recipe.TemplatesOf(stage).Distinct().Select(JudgeTemplate.ByName))
                    Compare("judge_pairs", stage.JudgePairs, data.JudgePairs(template, stage.Rationale).Count,
                        template.Principle is null ? "judge pairs" : $"judge pairs of {template.Principle}");
            }
        }
        return [.. notes.DistinctBy(n => n.Text)];
    }

    /// <summary>Checks that the judge templates fit, wherever one of the run's own models will judge with them.</summary>
    /// <exception cref="ArgumentException">A template does not fit.</exception>
    public static void CheckJudgeTemplates(Recipe recipe, TrainingData data, PromptEncoder encoder)
    {
        // Every policy is measured as a judge when its stage ends, even one that was never taught.
        bool IsAsked(StageRecipe stage) => stage.JudgePairs > 0
            || stage.Spec is { IsMeasured: true, IsPolicy: true } && data.HeldOutPairs.Count > 0
            || stage.Spec is { IsRollout: true, IsRewarded: false } && recipe.JudgeOf(stage).IsOwn;
        foreach (var name in recipe.Stages.Where(IsAsked).SelectMany(recipe.TemplatesOf).Distinct())
            try
            {
                _ = encoder.EncodeJudge(JudgeTemplate.ByName(name), "x", "x", "y");
            }
            catch (ArgumentException e)
            {
                throw new ArgumentException($"{e.Message}: raise model.max_length, or name a shorter template in judge.templates", e);
            }
    }

    /// <summary>Checks that the model's template accepts the data's dialogues: <see cref="PromptEncoder.CheckRoles"/>.</summary>
    /// <exception cref="InvalidDataException">The template rejects a dialogue.</exception>
    public static void CheckRoles(TrainingData data, PromptEncoder encoder)
    {
        var pairs = ReferenceEquals(data.Answers, data.Pairs) ? data.Pairs : data.Answers.Concat(data.Pairs);
        encoder.CheckRoles(pairs.Select(p => p.PolicySystem is { } own && p.Prompt is not [{ Role: Role.System }, ..]
                ? [new(Role.System, own), .. p.Prompt] : p.Prompt)
            .Concat(Enumerable.Range(0, data.PromptCount ?? 0).Select(n => data.Prompt(n))));
    }

    /// <summary>
    /// Counts how many of the stages' examples and judge prompts lose text, and where. For large data it looks at a sample.
    /// </summary>
    public static IReadOnlyList<FitNote> Lengths(Recipe recipe, TrainingData data, PromptEncoder encoder)
    {
        var notes = new List<FitNote>();
        var stages = recipe.Stages.Where(s => !s.Spec.IsRollout).ToList();
        var learnsPairs = stages.Any(s => s.Spec.Data == StepData.Pairs);
        if (learnsPairs && data.Pairs.Count - StageBatches.TeachingPairs(recipe, data, encoder).Length is > 0 and var same)
            notes.Add(new FitNote($"{Share(same, data.Pairs.Count)} of the pairs are left out: their responses lose their end to fit into "
                + $"{encoder.MaxLength:N0} tokens, and are then the same", true));
        if (learnsPairs || stages.Any(s => s.PolicyExamples > 0))
        {
            var survey = new LengthSurvey(encoder, null);
            var of = Sample(data.Answers, survey.AddExample);
            var lengths = survey.Examples;
            if (lengths.Truncated > 0)
                notes.Add(new FitNote($"{Share(lengths.Truncated, lengths.Count)} of the examples{of} have more than {lengths.Maximum:N0} "
                    + "tokens and lose their beginning" + (learnsPairs ? "; in pairs, long responses lose their end" : ""),
                    lengths.Truncated > WarnAbove * lengths.Count));
            if (lengths.LastAnswerOnly > 0)
                notes.Add(new FitNote($"{Share(lengths.LastAnswerOnly, lengths.Count)} of the examples{of} have several answers, and the "
                    + $"last one alone is learned: {encoder.Dialogue.Name} rewrites earlier turns as a dialogue grows", true));
        }
        foreach (var (name, rationale) in stages.Where(s => s.JudgePairs > 0)
            .SelectMany(s => recipe.TemplatesOf(s).Select(t => (t, s.Rationale))).Distinct())
        {
            var template = JudgeTemplate.ByName(name);
            var survey = new LengthSurvey(encoder, template);
            var of = Sample(data.JudgePairs(template, rationale), survey.AddJudged);
            var lengths = survey.Judged;
            if (lengths.Truncated > 0)
                notes.Add(new FitNote($"{Share(lengths.Truncated, lengths.Count)} of the judge prompts of {template.Name}{of} do not fit "
                    + $"into {lengths.Maximum:N0} tokens and lose text: of the context {lengths.Cut.Context:N0}, "
                    + (template.Form.GivesScores() ? $"of the response {lengths.Cut.ResponseA:N0}"
                        : $"of response A {lengths.Cut.ResponseA:N0}, of response B {lengths.Cut.ResponseB:N0}"),
                    lengths.Truncated > WarnAbove * lengths.Count));
        }
        return notes;
    }

    /// <summary>Reports each part's share of the loss in the first step of every stage that teaches judging.</summary>
    public static IEnumerable<FitNote> LossShares(Recipe recipe, TrainingData data, PromptEncoder encoder)
    {
        foreach (var stage in recipe.Stages.Where(s => s.JudgePairs > 0))
        {
            var material = new StageBatches(recipe, stage, data, encoder).Material(0);
            var shares = stage.LossWeights.Shares(PartWeights.Count(material.Examples.Concat(material.Graded.SelectMany(g => g.Examples))));
            var parts = Enum.GetValues<TokenPart>().Where(p => shares[(int)p] > 0)
                .Select(p => $"{PartWeights.NameOf(p)} {100 * shares[(int)p]:0.#} %");
            yield return new FitNote($"{stage.Name} weighs {string.Join(", ", parts)}", false);
        }
    }

    // Samples evenly over the data. Returns a note on the sample's size, unless it took all pairs.
    private static string Sample(IReadOnlyList<PreferenceExample> pairs, Action<PreferenceExample> add)
    {
        var count = Math.Min(pairs.Count, LookedAt);
        for (var i = 0L; i < count; i++)
            add(pairs[(int)(i * pairs.Count / count)]);
        return count < pairs.Count ? $" ({count:N0} of {pairs.Count:N0} pairs were looked at)" : "";
    }

    private static string Share(int some, int all) => $"{some:N0} of {all:N0} ({100.0 * some / all:0} %)";
}
