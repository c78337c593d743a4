using System.Globalization;
using System.Text.Json;
using SelfJudge.Preferences.Randomness;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Preferences.Data;

/// <summary>Records of UltraFeedback as it was published: an instruction, completions, and for each of these four principles'
/// ratings.</summary>
internal static class UltraFeedback
{
    private const string Rating = "Rating";

    private static readonly string[] Principles = ["helpfulness", "honesty", "instruction_following", "truthfulness"];
    private static readonly string[] RationaleKeys = ["Rationale For Rating", "Rationale"];

    public static RowLayout Layout { get; } = new("UltraFeedback", ["instruction", "completions"],
        "the best mean rating against a random lower one; also one pair for each principle whose ratings "
        + "differ", record => Read(record, rejectsEquals: false))
    {
        Keys = ["response", "custom_system_prompt", "annotations", Rating, .. Principles, .. RationaleKeys],
    };

    /// <summary>As runs of the first revision read it: a completion that is rated as high as the best may be the rejected one.</summary>
    public static RowLayout FirstRevision { get; } = Layout with { Read = rows => [Read(rows[0], rejectsEquals: true)] };

    private sealed record Completion(string Text, string? System, IReadOnlyDictionary<string, (double Rating, string? Rationale)> Ratings)
    {
        public double Mean => Ratings.Values.Average(r => r.Rating);
    }

    private static RowComparison Read(JsonElement record, bool rejectsEquals)
    {
        IReadOnlyList<Turn> prompt = [new Turn(Role.User, record.Text("instruction"))];
        return new RowComparison(prompt, random => Pairs(prompt, record, random, rejectsEquals));
    }

    // The overall pair, then one of each principle on which two completions differ.
    private static PreparedPairs Pairs(IReadOnlyList<Turn> prompt, JsonElement record, CounterRandom random, bool rejectsEquals)
    {
        // Of several that are rated highest, the longest is chosen.
        var ranked = record.Items("completions").Select(Completed).Where(c => c.Ratings.Count > 0 && c.Text.Length > 0)
            .OrderByDescending(c => c.Mean).ThenByDescending(c => c.Text.Length).DistinctBy(c => c.Text).ToList();
        if (ranked.Count < 2)
            return new([], "fewer than two rated completions");
        var lower = ranked.Skip(1).Where(c => rejectsEquals || c.Mean < ranked[0].Mean).ToList();
        if (lower.Count == 0)
            return new([], "neither response is preferred");
        var pairs = new List<PreferenceExample> { new(prompt, ranked[0].Text, lower[random.Below(lower.Count)].Text,
            PolicySystem: ranked[0].System) };
        foreach (var principle in Principles)
            if (PairOf(prompt, ranked, principle, random) is { } pair)
                pairs.Add(pair);
        return new(pairs, null);
    }

    private static PreferenceExample? PairOf(IReadOnlyList<Turn> prompt, IReadOnlyList<Completion> ranked, string principle,
        CounterRandom random)
    {
        var rated = ranked.Where(c => c.Ratings.ContainsKey(principle)).ToList();
        if (rated.Count == 0)
            return null;
        var first = rated[0];
        var others = rated.Where(c => c.Ratings[principle].Rating != first.Ratings[principle].Rating).ToList();
        if (others.Count == 0)
            return null;
        var second = others[random.Below(others.Count)];
        var (better, worse) = first.Ratings[principle].Rating > second.Ratings[principle].Rating ? (first, second) : (second, first);
        return new PreferenceExample(prompt, better.Text, worse.Text, better.Ratings[principle].Rationale,
            worse.Ratings[principle].Rationale, Principle: principle, PolicySystem: better.System);
    }

    private static Completion Completed(JsonElement completion)
    {
        var ratings = new Dictionary<string, (double, string?)>();
        if (completion.Value("annotations") is { ValueKind: JsonValueKind.Object } annotations)
            foreach (var principle in Principles)
            {
                if (annotations.Value(principle) is not { } found)
                    continue;
                // An older layout has a list of one annotation.
                var annotation = found.ValueKind == JsonValueKind.Array ? found.EnumerateArray().FirstOrDefault() : found;
                if (annotation.Value(Rating) is { } rating
                    && double.TryParse(rating.ToString(), NumberStyles.Float, CultureInfo.InvariantCulture, out var value)
                        && double.IsFinite(value))
                    ratings[principle] = (value, Rationale(annotation));
            }
        var system = completion.Value("custom_system_prompt") is { ValueKind: JsonValueKind.String } custom
            ? custom.GetString() : null;
        return new Completion(completion.Text("response"), string.IsNullOrWhiteSpace(system) ? null : system, ratings);
    }

    // "Text 2 is better" says nothing of this response to one who sees but two.
    private static string? Rationale(JsonElement annotation)
    {
        var text = RationaleKeys.Select(k => annotation.TryGetProperty(k, out var r) && r.ValueKind == JsonValueKind.String ? r.GetString()
            : null).FirstOrDefault(r => !string.IsNullOrWhiteSpace(r));
        return text?.Contains("Text", StringComparison.Ordinal) == true ? null : text;
    }
}
