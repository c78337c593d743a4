using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Statistics;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.World;

/// <summary>The oracles of all built-in worlds as one judge; the prompt identifies the world. Scores are means over the principles. It uses
/// no order of presentation, so its verdicts hold no judgments.</summary>
public sealed class OracleJudge : IPairJudge
{
    public static OracleJudge Instance { get; } = new();

    /// <exception cref="ArgumentException">The prompt belongs to no built-in world.</exception>
    public Task<PairJudgment> Judge(IReadOnlyList<Turn> prompt, string first, string second, CancellationToken cancellation)
    {
        var asked = Find(prompt)
            ?? throw new ArgumentException(
            $"the oracle knows only the built-in world's prompts, and '{prompt[^1].Content}' is none of them");
        double a = asked.Score(first).Mean, b = asked.Score(second).Mean;
        var winner = WinRate.Compare(a, b) switch { > 0.5 => 1, < 0.5 => 2, _ => 0 };
        return Task.FromResult(new PairJudgment(new Verdict(winner, winner == 1 ? 1 : 0, winner == 2 ? 1 : 0, a, b, [])));
    }

    /// <summary>The built-in world's prompt that matches a dialogue; null if there is none.</summary>
    public static WorldPrompt? Find(IReadOnlyList<Turn> prompt) =>
        prompt is [{ Role: Role.User } turn] ? WorldPrompts.Find(turn.Content) : null;
}
