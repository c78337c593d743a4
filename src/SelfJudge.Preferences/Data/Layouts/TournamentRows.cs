using System.Text.Json;
using SelfJudge.Preferences.Randomness;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Preferences.Data;

/// <summary>The results of a batch as preference data.</summary>
internal static class TournamentRows
{
    public static RowLayout Layout { get; } = new("Results of submit", ["prompt", "winner", "completions", "matches"],
        "the tournament's winner against the last sample that it beat; ties give no pair", Read)
    {
        Keys = ["first", "second", "score_first", "score_second", "prior", "score", "error"],
    };

    /// <summary>The pair of a line of results; none if its winner beat nobody.</summary>
    public static IEnumerable<PreferenceExample> PairsOf(string line) => Read(JsonElement.Parse(line))
        .Pairs(new CounterRandom(0)).Pairs.Where(pair => RowComparison.Problem(pair) is null);

    private static RowComparison Read(JsonElement row)
    {
        if (row.Value("error") is not null)
            return RowComparison.None([new Turn(Role.User, "")], "the prompt has no answer");
        var prompt = KnownLayouts.Prompt(row);
        var samples = row.Items("completions").ToList();
        JsonElement Sample(double place) => place >= 0 && place < samples.Count ? samples[(int)place]
            : throw new KeyNotFoundException($"\"completions\" has no entry {place}");
        var winner = row.Number("winner");
        var isGraded = samples.Exists(sample => sample.Value("score") is not null);
        // A sample that no grader could score is not known to be worse.
        var beaten = row.Items("matches").Where(match => match.Number("winner") == winner && !IsTie(match))
            .Select(match => Sample(match.Number("first") + match.Number("second") - winner))
            .Where(sample => !isGraded || sample.Value("score") is not null).ToList();
        return beaten is [.., var loser] ? RowComparison.Of(prompt, Sample(winner).Text("text"), loser.Text("text"))
            : RowComparison.None(prompt, RowComparison.Tie);
    }

    private static bool IsTie(JsonElement match) => match.Number("score_first") == match.Number("score_second")
        && (match.Value("prior") is null || match.Number("prior") == 0);
}
