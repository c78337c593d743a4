using System.Text.Json;
using System.Text.Json.Serialization;
using SelfJudge.Modeling.Tokenizers;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Randomness;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Logs;

namespace SelfJudge.Runs.Stages;

/// <summary>The pairs that a run's probe learns. They are kept, so that a later run can add labels to them.</summary>
internal static class ProbePairs
{
    private static readonly JsonSerializerOptions Json = new(JsonLines.Json)
    {
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        Converters = { new SnakeCaseEnums() },
    };

    /// <summary>A control must have had every label that the judge had, so pairs come in the control's order.</summary>
    public static IReadOnlyList<PreferenceExample> Of(Recipe recipe, TrainingData data, Func<PromptEncoder> encoder)
    {
        var most = recipe.Judge.Probe.Pairs;
        var control = recipe.Stages.FirstOrDefault(stage => stage.Name == recipe.Control);
        if (control is not { Spec.Data: StepData.Pairs })
            return HeldOutSample.Of(data.Pairs, most, Seeds.Derive(recipe.Seed, "probe"));
        var batches = new StageBatches(recipe, control, data, encoder());
        return [.. Enumerable.Range(0, control.Steps).SelectMany(batches.OfflineExamples)
            .Take(Math.Min(most, batches.PairsOfEpoch))];
    }

    /// <summary>Null if the run has not kept them.</summary>
    public static List<PreferenceExample>? Find(RunFolder run) =>
        File.Exists(run.ProbePairs) ? [.. JsonLines.Read<PreferenceExample>(run.ProbePairs, Json)] : null;

    public static void Write(RunFolder run, IEnumerable<PreferenceExample> pairs) =>
        JsonLines.Write(run.ProbePairs, pairs, Json);

    /// <summary>Those of some pairs that the run has not kept.</summary>
    public static List<PreferenceExample> Unknown(RunFolder run, IEnumerable<PreferenceExample> pairs)
    {
        var known = (Find(run) ?? []).Select(PairCensus.KeyOf).ToHashSet();
        return [.. pairs.Where(pair => !known.Contains(PairCensus.KeyOf(pair)))];
    }
}
