using SelfJudge.Abstractions;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Statistics;
using SelfJudge.Preferences.Templates;
using SelfJudge.Preferences.Tournaments;
using SelfJudge.Runs.Logs;
using SelfJudge.Runs.Worlds;
using SelfJudge.World;

namespace SelfJudge.Runs.Evaluation;

/// <summary>Chooses the prompts of a run's evaluation, and scores the answers and tournaments of each policy.</summary>
internal sealed class EvaluationScores(Recipe recipe, TrainingData data)
{
    private const int Examples = 6;

    private readonly List<PolicyScores> _policies = [];
    private readonly List<(string Stage, int Samples, PolicyScores Scores, SelectionQuality? Quality)> _tournaments = [];
    private readonly Dictionary<PolicyScores, List<Completion>> _samples = [];

    /// <summary>Data with only prompts has no held-out set: answers to some training prompts are shown, and nothing is measured.</summary>
    public bool IsShownOnly => IsNotMeasured(recipe);

    public IReadOnlyList<IReadOnlyList<Turn>> Prompts { get; } = PromptsOf(recipe, data);

    /// <summary>The policy that the others are compared with; null if there is none.</summary>
    public PolicyScores? Baseline => _policies.Find(s => s.Name == recipe.Evaluation?.Baseline);

    /// <summary>The tournament that the report draws.</summary>
    public BracketResult? Bracket { get; private set; }

    public List<AnswerRow> Answers { get; } = [];

    public int[] IdsOf(PolicyScores policy, int prompt) => _samples[policy][prompt].Ids;

    public PolicyScores AddPolicy(string stage, IEnumerable<Completion> answers)
    {
        var scores = Score(stage, answers);
        _policies.Add(scores);
        Note(stage, 1, scores);
        return scores;
    }

    /// <summary>Scores the first sample of each prompt.</summary>
    public void AddAnswers(string stage, IReadOnlyList<PromptOutcome> outcomes)
    {
        var first = AddPolicy(stage, outcomes.Select(o => o.Completions[0]));
        if (outcomes[0].Completions.Count == 1)
            return;
        _tournaments.Add((stage, 1, first, null));
        if (Bracket is null)
            Show(stage, outcomes.FirstOrDefault(o => o.Bracket.Matches.All(m => m.Verdict.Winner != 0)) ?? outcomes[^1]);
    }

    /// <summary>Scores the champions among the first samples of each prompt.</summary>
    /// <param name="isPolicy">Whether the champions also count as a policy of their own.</param>
    public void AddTournaments(string stage, int samples, IReadOnlyList<PromptOutcome> outcomes, IReadOnlyList<Bracket> brackets,
        bool isPolicy)
    {
        var champions = Score($"{stage} + self-rejection N={samples}", outcomes.Zip(brackets, (o, b) => o.Completions[b.Champion]));
        // Indexed by sample and prompt; empty without an oracle.
        var gold = Enumerable.Range(0, samples).Select(k => Score(stage, outcomes.Select(o => o.Completions[k])).Gold).ToList();
        var quality = gold[0].Count == 0 ? null
            : SelectionQuality.Mean([.. brackets.Select((b, i) => SelectionQuality.Of(b, [.. gold.Select(g => g[i])]))]);
        _tournaments.Add((stage, samples, champions, quality));
        Note(stage, samples, champions);
        if (isPolicy)
            _policies.Add(champions);
    }

    /// <summary>Makes a prompt's tournament the one that the report draws.</summary>
    public void Show(string stage, PromptOutcome outcome) =>
        Bracket = new(stage, Prompts[outcome.Index][^1].Content, [.. outcome.Completions.Select(c => c.Text)], outcome.Bracket);

    /// <param name="winRateOf">A policy's win rate against the baseline; null if there is no baseline.</param>
    public async Task<RunResult> AddTo(RunResult result, Func<PolicyScores, Task<Estimate>>? winRateOf)
    {
        var policies = new List<PolicyResult>();
        if (winRateOf is not null)
            foreach (var scores in _policies)
                policies.Add(scores.With(await winRateOf(scores)));
        var points = new List<SelfRejectionPoint>();
        foreach (var (stage, samples, scores, quality) in _tournaments)
            points.Add(new SelfRejectionPoint(stage, samples, scores.GoldMean, scores.MeanLength, scores.Repetition,
                winRateOf is null ? null : (await winRateOf(scores)).Mean)
            {
                Recovery = quality?.Recovery,
                RankCorrelation = quality?.RankCorrelation,
                TieRate = quality?.TieRate,
            });
        var shown = _policies.Count == 0 ? 0 : Math.Min(Examples, Prompts.Count);
        return result with
        {
            Policies = policies,
            SelfRejection = points,
            Examples = [.. Enumerable.Range(0, shown).Select(i => i * Prompts.Count / shown)
                .Select(i => new ExampleResult(Prompts[i][^1].Content, [.. _policies.Select(s => s.Answer(i))]))],
            IsHeldOut = recipe.Evaluation is not null || recipe.Task is not null || Prompts.Count == 0,
            Bracket = Bracket,
        };
    }

    private static bool IsNotMeasured(Recipe recipe) => recipe.Evaluation is null && recipe.Data.WorldPairs == 0;

    private static IReadOnlyList<IReadOnlyList<Turn>> PromptsOf(Recipe recipe, TrainingData data)
    {
        if (recipe.Task is not null)
            return recipe.Continues is { Yardstick: false } ? [] : data.HeldOutPrompts;
        if (recipe.Batch is not null || !recipe.Stages.Any(s => s.IsEvaluated))
            return [];
        if (IsNotMeasured(recipe))
            return [.. Enumerable.Range(0, data.PromptCount ?? Examples).Take(Examples).Select(i => data.Prompt(i))];
        if (recipe.Evaluation is null)
            return [];
        return WorldGateway.HeldOutPrompts(recipe) ?? [.. data.HeldOutPrompts.Take(recipe.EvaluatedPrompts ?? int.MaxValue)];
    }

    // Graders get the whole text, as they do in training.
    private PolicyScores Score(string name, IEnumerable<Completion> answers)
    {
        var all = answers.ToList();
        var isGraded = recipe.Task is null && recipe.HasGraders();
        var scores = WorldGateway.Score(recipe, name, all.ConvertAll(a => isGraded ? a.GradedText() : a.JudgedText()));
        _samples[scores] = all;
        return scores;
    }

    private void Note(string stage, int samples, PolicyScores scores) =>
        Answers.AddRange(Enumerable.Range(0, Prompts.Count)
            .Select(i => new AnswerRow(stage, samples, i, Prompts[i][^1].Content, scores.Answer(i).Answer, scores.Answer(i).Gold)));
}
