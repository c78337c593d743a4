using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Learning;
using SelfJudge.Modeling.Learning.Objectives;
using SelfJudge.Modeling.Tensors;
using SelfJudge.Modeling.Workers;
using SelfJudge.Preferences.Learning;

namespace SelfJudge.Modeling.Tests.Learning.Objectives;

public sealed class GrpoObjectiveTests : AgainstReferenceTests
{
    // Two prompts with three and two responses, of 3 to 7 tokens; a third prompt has none left.
    private static readonly RewardedResponse[][] Groups =
        [.. new double[][] { [1, 0.5, 0], [0.25, 0.75], [] }.Select((rewards, g) => rewards.Select((r, i) =>
            new RewardedResponse(TestModels.Tokens(4 + g, (ulong)g), TestModels.Tokens(3 + 2 * g + i, (ulong)(10 + 3 * g + i)), r))
            .ToArray())];

    // r − mean, divided by the deviation of the group: 0.5, and 0.25·√2.
    private static readonly double[] Advantages = [0.5 / 0.5001, 0, -0.5 / 0.5001, -0.25 / 0.35365339, 0.25 / 0.35365339];

    private static readonly RewardedResponse[] Responses = [.. Groups.SelectMany(g => g)];

    /// <summary>The papers' formula, with ρ against the policy as it was before the step, and no clipping within reach.</summary>
    private double Loss(DecoderModel model, DecoderWeights before, GrpoOptions options, double temperature = 1)
    {
        float[] Tokens(DecoderModel of, RewardedResponse r) => Tempered(of, r, temperature);
        var total = Responses.Sum(r => r.Response.Length);
        return Responses.Select((r, i) =>
        {
            float[] now = Tokens(model, r), old = Tokens(TestModels.Model(before), r), reference = Tokens(TestModels.Model(Reference), r);
            var tokens = now.Select((p, t) => -Advantages[i] * Math.Exp(p - old[t])
                + options.Beta * (Math.Exp(reference[t] - p) - (reference[t] - p) - 1)).ToList();
            return options.LossType switch
            {
                GrpoLossType.Grpo => tokens.Average() / Responses.Length,
                GrpoLossType.DrGrpo => tokens.Sum() / Responses.Length,
                _ => tokens.Sum() / total,
            };
        }).Sum();
    }

    [Theory]
    [InlineData(GrpoLossType.Dapo, 0.3)]
    [InlineData(GrpoLossType.Grpo, 0.3)]
    [InlineData(GrpoLossType.DrGrpo, 0.3)]
    [InlineData(GrpoLossType.Dapo, 0)]
    public void The_gradient_is_that_of_the_papers_formula(GrpoLossType type, double beta)
    {
        GrpoOptions options = new() { LossType = type, Beta = beta };
        double Formula(DecoderModel model) => Loss(model, Weights, options);
        foreach (var (workers, maxTokens) in new[] { (1, 10_000), (2, 20) })
        {
            var (report, gradient) = TrainedGradient.Of(new GrpoObjective(Groups, options), Weights, beta == 0 ? null : Reference,
                workers, maxTokens);
            Assert.Equal(Formula(TestModels.Model(Weights)), report.Loss, 1e-4);
            TrainedGradient.AssertIsOf(Weights, gradient, Formula);
        }
    }

    [Fact]
    public void A_second_update_compares_with_the_policy_before_the_first()
    {
        GrpoOptions once = new() { Epsilon = 100 }, twice = once with { NumIterations = 2 };
        using var between = Weights.Clone();
        var first = Moments(between, once);
        using var after = Weights.Clone();
        // Adam's first moment is then 0.9·0.1·g₁ + 0.1·g₂.
        var second = Moments(after, twice).Zip(first, (m, m1) => (m - 0.9f * m1) / 0.1f).ToArray();
        TrainedGradient.AssertIsOf(between, second, model => Loss(model, Weights, twice));
    }

    [Fact]
    public void The_responses_of_a_step_are_shared_among_its_updates_and_figures_are_of_all()
    {
        using var weights = Weights.Clone();
        using var workers = new WorkerPool(1);
        using var trainer = new PolicyTrainer(TestModels.Model(weights), TestModels.Model(Reference), workers, new OptimizerOptions());
        StepReport Step(GrpoOptions options) => trainer.Step(new GrpoObjective(Groups, options), 0);
        var report = Step(new GrpoOptions { Beta = 0.3 });
        Assert.Equal(1, trainer.Steps);
        Assert.Equal((0.5 + 0.35355339) / 2, report.Metrics["reward_std"], 6);
        Assert.Equal(0, report.Metrics["frac_reward_zero_std"]);
        Assert.Equal(0, report.Metrics["clip_ratio/region_mean"]);
        var kl = Responses.Average(r => Tokens(TestModels.Model(Weights), r).Zip(Tokens(TestModels.Model(Reference), r), (p, q) =>
            (double)p - q).Sum());
        Assert.Equal(kl, report.Metrics["objective/kl"], 4);
        Assert.Equal(Responses.Sum(r => r.Prompt.Length + r.Response.Length), report.Tokens);
        // Three updates of two, two and one response, twice; at a rate of 0 nothing changes.
        var parts = Step(new GrpoOptions { Beta = 0.3, StepsPerGeneration = 3, NumIterations = 2 });
        Assert.Equal(1 + 6, trainer.Steps);
        Assert.Equal(kl, parts.Metrics["objective/kl"], 4);
        Assert.Equal(3 * report.Tokens, parts.Tokens);
        Assert.DoesNotContain("objective/kl", Step(new GrpoOptions { Beta = 0 }).Metrics.Keys);
    }

    [Fact]
    public void Figures_are_means_over_the_updates_and_count_what_was_clipped()
    {
        GrpoOptions once = new() { Epsilon = 0.01, Beta = 0.3 }, twice = once with { NumIterations = 2 };
        using DecoderWeights between = Weights.Clone(), after = Weights.Clone();
        StepReport Step(DecoderWeights weights, GrpoOptions options, params RewardedResponse[][] groups)
        {
            using var workers = new WorkerPool(1);
            using var trainer = new PolicyTrainer(TestModels.Model(weights), TestModels.Model(Reference), workers, new OptimizerOptions());
            return trainer.Step(new GrpoObjective(groups, options), 1e-2);
        }
        Step(between, once, Groups);
        var report = Step(after, twice, Groups);
        var tokens = new[] { Weights, between }.SelectMany(w => Responses.SelectMany((r, i) =>
        {
            float[] old = Tokens(TestModels.Model(Weights), r), reference = Tokens(TestModels.Model(Reference), r);
            return Tokens(TestModels.Model(w), r).Select((now, t) => Grpo.Token(now, old[t], reference[t], Advantages[i], twice));
        })).ToList();
        Assert.Equal(tokens.Average(t => t.Loss), report.Loss, 4);
        var clipped = tokens.Average(t => t.IsClipped ? 1.0 : 0);
        Assert.InRange(clipped, 0.05, 0.5);
        Assert.Equal(clipped, report.Metrics["clip_ratio/region_mean"], 6);
        Assert.True(report.GradientNorm > 0);
        // Responses that are worth the same have nothing to teach.
        var alike = Step(after, once, Groups[0], [.. Groups[1].Select(r => r with { Reward = 1 })]);
        Assert.Equal((0.5, 0.25), (alike.Metrics["frac_reward_zero_std"], Math.Round(alike.Metrics["reward_std"], 6)));
    }

    [Fact]
    public void Logits_are_divided_by_the_temperature_that_sampled()
    {
        GrpoOptions options = new() { Beta = 0.3 };
        var (report, gradient) = TrainedGradient.Of(new GrpoObjective(Groups, options) { Temperature = 1.6 }, Weights, Reference, 1, 1000);
        Assert.Equal(Loss(TestModels.Model(Weights), Weights, options, 1.6), report.Loss, 1e-4);
        TrainedGradient.AssertIsOf(Weights, gradient, model => Loss(model, Weights, options, 1.6));
        using var withHead = Weights.CloneWithScalarHead();
        var ppo = TrainedGradient.Of(new PpoObjective(Responses, new(), 0.1) { Temperature = 1.6 }, withHead, Reference, 1, 1000).Report;
        double Sum(DecoderWeights of) => Responses.Average(r => Tempered(TestModels.Model(of), r, 1.6).Sum());
        Assert.Equal(Sum(Weights) - Sum(Reference), ppo.Metrics["objective/kl"], 1e-4);
    }

    [Fact]
    public void A_seed_decides_which_responses_form_a_mini_batch()
    {
        float[] Gradient(int parts, ulong? seed) => TrainedGradient.Of(
            new GrpoObjective(Groups, new() { StepsPerGeneration = parts }) { ShuffleSeed = seed }, Weights, Reference, 1, 1000).Gradient;
        Assert.Equal(Gradient(1, null), Gradient(1, 7));
        Assert.NotEqual(Gradient(3, null), Gradient(3, 7));
    }

    // log softmax(logits / temperature), in double precision.
    private static float[] Tempered(DecoderModel model, RewardedResponse response, double temperature)
    {
        using var scope = Ops.Scope();
        var batch = new ResponseBatch([(response.Prompt, response.Response)]);
        var logits = Ops.ToArray(model.Logits(model.Hidden(batch.Batch))).Chunk(model.Config.VocabSize).ToList();
        return [.. batch.Rows.Zip(batch.Targets, (row, target) =>
            (float)(logits[row][target] / temperature - Math.Log(logits[row].Sum(l => Math.Exp(l / temperature)))))];
    }

    private float[] Moments(DecoderWeights weights, GrpoOptions options)
    {
        using var workers = new WorkerPool(1);
        using var trainer = new PolicyTrainer(TestModels.Model(weights), TestModels.Model(Reference), workers,
            new OptimizerOptions(ClipNorm: 0));
        trainer.Step(new GrpoObjective(Groups, options), 3e-3);
        return Ops.ToArray(trainer.Mean.Flat);
    }

    private static float[] Tokens(DecoderModel model, RewardedResponse response)
    {
        using var scope = Ops.Scope();
        var batch = new ResponseBatch([(response.Prompt, response.Response)]);
        return TokenLogProbs.Forward(model, model.Hidden(batch.Batch), batch.Rows, batch.Targets);
    }
}
