using SelfJudge.Preferences.Data.Examples;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Folders;

namespace SelfJudge.Runs.Logs;

/// <summary>The file <c>history.json</c>: what a run inherits from all earlier runs of its line.</summary>
/// <param name="Drift">One for each way of sampling, because longer or colder answers loop more in any model.</param>
internal sealed record RunHistory(PromptHistory Prompts, Dictionary<string, DriftState> Drift)
{
    public static RunHistory None => new(new(), []);

    /// <summary>Null if the run has inherited none.</summary>
    /// <exception cref="InvalidDataException">The file is damaged.</exception>
    public static RunHistory? Find(RunFolder run) =>
        JsonLines.Read<RunHistory>(run.History, JsonLines.Json).FirstOrDefault();

    public void Write(RunFolder run) => JsonLines.Write(run.History, [this], JsonLines.Json);

    public DriftState DriftOf(Recipe recipe) => Drift.GetValueOrDefault(SamplingOf(recipe), new(null, []));

    public RunHistory With(Recipe recipe, DriftState drift) =>
        this with { Drift = new(Drift) { [SamplingOf(recipe)] = drift } };

    private static string SamplingOf(Recipe recipe)
    {
        var drawn = recipe.Sampling;
        var tokens = recipe.Batch?.MaxNewTokens ?? drawn.MaxNewTokens;
        return FormattableString.Invariant(
            $"{recipe.Stages[^1].Samples} samples, {tokens} tokens, {drawn.Temperature}/{drawn.TopP}/{drawn.TopK}");
    }
}

/// <summary>Mean figures of some prompts' samples.</summary>
internal sealed record SampleFigures(int Prompts, Dictionary<string, double> Means);

/// <summary>What a line's samples looked like at first, and in its latest steps.</summary>
/// <param name="Baseline">Null until there were enough prompts.</param>
internal sealed record DriftState(Dictionary<string, double>? Baseline, List<SampleFigures> Window)
{
    /// <summary>With fewer prompts in a mean, the differences between prompts would raise alarms.</summary>
    public const int PromptsOfWindow = 32;

    public DriftState After(SampleFigures step)
    {
        List<SampleFigures> window = [.. Window, step];
        while (window.Skip(1).Sum(each => each.Prompts) >= PromptsOfWindow)
            window.RemoveAt(0);
        var next = this with { Window = window };
        return Baseline is not null || window.Sum(each => each.Prompts) < PromptsOfWindow ? next
            : next with { Baseline = step.Means.Keys.ToDictionary(metric => metric, next.MeanOf) };
    }

    public double MeanOf(string metric) =>
        Window.Sum(step => step.Prompts * step.Means[metric]) / Window.Sum(step => step.Prompts);
}
