using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Sampling;

namespace SelfJudge.Answering.Answers;

/// <summary>What a user may choose for a learning batch. All else is as in the run that it continues.</summary>
internal sealed record LearningChoices(int? Samples, double? Kl, SamplingOverrides Sampling, ulong? Seed = null,
    double? LearningRate = null, bool Yardstick = true, string? ServeAs = null, bool Recall = true)
{
    /// <exception cref="UserError">The run would learn nothing.</exception>
    public Recipe AppliedTo(Recipe next, string earlier)
    {
        var trained = next.Sampling.With(Sampling) with { MaxNewTokens = next.Sampling.MaxNewTokens };
        return next with
        {
            ServeAs = ServeAs,
            Continues = next.Continues! with
            {
                Yardstick = Yardstick,
                Sampling = trained == next.Sampling ? null : next.Sampling,
                Recall = Recall && (Samples is null || next.Task is null),
            },
            Seed = Seed ?? next.Seed,
            Sampling = trained,
            Stages = [StageOf(next.Stages[0], trained, earlier)],
        };
    }

    private StageRecipe StageOf(StageRecipe usual, SamplingOptions sampling, string earlier)
    {
        var stage = usual with { Samples = Samples ?? usual.Samples };
        if (LearningRate is { } rate)
            stage = stage with { LearningRate = rate };
        if (Kl is { } kl)
            stage = stage with { Kl = kl, Loss = new(), Labels = new() };
        if (stage.Kl == 0)
            throw new UserError($"at a distance of 0, {earlier} learns nothing: give --kl 5, or leave out --learn");
        return !stage.Spec.IsRollout || stage.Samples > 1 && sampling.Temperature > 0 ? stage
            : throw new UserError("a batch learns from samples that differ: give --samples 2 or more, and a "
                + "--temperature above 0");
    }
}
