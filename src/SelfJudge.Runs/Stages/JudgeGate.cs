using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Randomness;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Judging;
using SelfJudge.Runs.Logs;

namespace SelfJudge.Runs.Stages;

/// <summary>Measures a stage's judge before the stage learns from it.</summary>
internal sealed class JudgeGate(StageContext context, ChatJudges chats, PhaseMeter phase)
{
    public IReadOnlyList<PreferenceExample> Pairs { get; init; } =
        HeldOutSample.Of(context.Data.HeldOutPairs, context.Recipe.Judge.GatePairs, Seeds.Derive(context.Recipe.Seed, "judge gate"));

    /// <summary>Null without held-out pairs. The oracle and graders define what is better, so they are not measured.</summary>
    public async Task<JudgeCheck?> Measure(string model, bool isRewardModel)
    {
        var (recipe, stage, _, _, host, _, _) = context;
        if (Pairs is not { Count: > 0 } pairs || model == JudgeSource.Oracle.Id || recipe.JudgeOf(stage).Kind == GraderSum.Kind)
            return null;
        var started = host.Time.GetTimestamp();
        var measured = isRewardModel ? await JudgeMetrics.MeasureRewards(host, model, pairs, phase)
            : chats.FindExternal(model) is { } external ? await JudgeMetrics.Measure(external, pairs)
            : await JudgeMetrics.Measure(host, model, pairs, [.. recipe.TemplatesOf(stage).Select(JudgeTemplate.ByName)], phase);
        // Consistency is undefined if the judge gave no verdict on any pair.
        double Figure(string name) => double.IsNaN(measured.Figures[name]) ? 0 : measured.Figures[name];
        var judge = recipe.JudgeOf(stage);
        var hasOrders = judge.Kind is null || JudgeKind.Of(judge, chats.Kinds).Abilities.HasFlag(JudgeAbilities.SwapConsistency);
        return new JudgeCheck(pairs.Count, Figure("judge/accuracy"), hasOrders ? Figure("judge/swap_consistency") : 1,
            Figure("judge/position_bias"), Figure("judge/tie_rate"), host.Time.GetElapsedTime(started).TotalSeconds)
        { LengthBaseline = JudgeMetrics.Context(pairs)[JudgeMetrics.LengthBaseline] };
    }

    /// <summary>A warning about a stage's judge; null if the judge is sound.</summary>
    /// <exception cref="JudgeGateException">The judge is not sound, and the recipe's gate refuses it.</exception>
    public static string? Warning(JudgeCheck? check, Recipe recipe, StageRecipe stage)
    {
        // A teacher's labels decide step by step whether the judge is learned from.
        if (stage.Teacher is not null || check?.FindProblem(recipe.Judge.GateSwapConsistency) is not { } problem)
            return null;
        var warning = $"stage {stage.Name} learns from {(recipe.IsProbed(stage) ? "the probe" : recipe.JudgeOf(stage).Called)}: {problem}";
        var remedy = recipe.IsProbed(stage) ? "give it more pairs, or a larger model as judge.probe.reader"
            : $"teach it to judge first (jsft, for longer or at a higher rate), or name another "
            + $"{(stage.Spec.IsRewarded ? "reward" : "judge")} in stages.{stage.Name}";
        if (recipe.IsOnTrial(stage))
            return $"{warning}. The stage is skipped, and the result is the model of {recipe.Control}";
        return recipe.Judge.Gate
            ? throw new JudgeGateException(
            $"{warning}. The run stops here, as judge.gate says: {remedy}; with judge.gate=false it trains all the same")
            : $"{warning}. What it prefers may teach nothing: {remedy}";
    }
}

/// <summary>A stage's judge is too weak to pass the recipe's <c>judge.gate</c>.</summary>
public sealed class JudgeGateException(string message) : Exception(message);
