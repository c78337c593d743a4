using System.Text.Json;
using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Statistics;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.World;

/// <summary>A policy's answers to the evaluation prompts, with the oracle's scores if the prompts are from a built-in world.</summary>
public sealed class PolicyScores
{
    private readonly IReadOnlyList<GoldScore> _scores;

    /// <param name="prompts">A world's prompts; null for other prompts, which the oracle cannot score.</param>
    public PolicyScores(string name, IReadOnlyList<WorldPrompt>? prompts, IReadOnlyList<string> answers)
    {
        (Name, Answers) = (name, answers);
        _scores = [.. (prompts ?? []).Zip(answers, (prompt, answer) => prompt.Score(answer))];
    }

    public string Name { get; }
    public IReadOnlyList<string> Answers { get; }

    /// <summary>The mean over principles, prompt by prompt; empty without an oracle.</summary>
    public IReadOnlyList<double> Gold => [.. _scores.Select(s => s.Mean)];

    /// <summary>The mean over principles and prompts; null without an oracle.</summary>
    public double? GoldMean => _scores.Count == 0 ? null : Gold.Average();
    public double MeanLength => Answers.Average(a => a.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries).Length);
    public double Repetition => Answers.Average(a => Preferences.Statistics.Repetition.Of(a));

    /// <summary>The policy's result, with its win rate against a baseline according to the oracle.</summary>
    public PolicyResult Against(PolicyScores baseline) => With(WinRate.Of(Gold, baseline.Gold));

    /// <summary>The policy's result, with a win rate from a judge.</summary>
    public PolicyResult With(Estimate wins) => new(
        Name, GoldMean, _scores.Count == 0 ? new Dictionary<string, double>()
            : Enum.GetValues<Principle>().ToDictionary(p => JsonNamingPolicy.SnakeCaseLower.ConvertName(p.ToString()), p =>
            _scores.Average(s => s[p])),
        wins.Mean, [wins.Low, wins.High], MeanLength, Repetition, Answers.Count);

    public AnswerResult Answer(int prompt) => new(Name, Answers[prompt], _scores.Count == 0 ? null : _scores[prompt].Mean);
}
