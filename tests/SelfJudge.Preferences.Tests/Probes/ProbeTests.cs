using System.Text.Json;
using MathNet.Numerics.Distributions;
using MathNet.Numerics.LinearAlgebra;
using SelfJudge.Preferences.Probes;
using SelfJudge.Preferences.Statistics;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Preferences.Tests.Probes;

public sealed class ProbeTests
{
    private const int Width = 11;

    private static readonly Feature[] Features = Feature.All(4);

    private readonly Random _random = new(1);

    // The oracle solves the normal equations in double precision, once for each group that is left out.
    [Theory]
    [InlineData(12, 30, 0.5)]
    [InlineData(30, 9, 20)]
    public void Ridge_agrees_with_the_normal_equations(int count, int width, double penalty)
    {
        var x = CreateMatrix.Random<double>(count, width, 1);
        Vector<double> Exact(Matrix<double> rows) =>
            (rows.TransposeThisAndMultiply(rows) + penalty * CreateMatrix.DenseIdentity<double>(width)).Solve(rows.ColumnSums());
        Assert.All(Exact(x).Zip(Ridge.Solve(x.ToSingle().ToRowArrays(), width, penalty)), w => Assert.Equal(w.First, w.Second, 1e-3));
        var groups = Enumerable.Range(0, count).Chunk(3).ToList();
        var predicted = Ridge.LeftOut(x.TransposeAndMultiply(x), groups, [penalty])[0];
        foreach (var group in groups)
        {
            var weights = Exact(CreateMatrix.DenseOfRowVectors(x.EnumerateRows().Where((_, i) => !group.Contains(i))));
            Assert.All(group, row => Assert.Equal(x.Row(row) * weights, predicted[row], 1e-9));
        }
    }

    // The labels follow Bradley and Terry's model, with twice one element of a mean as the log-odds.
    [SlowTheory]
    [InlineData(300, 0.5)]
    [InlineData(20_000, 0.1)]
    public void Scores_are_the_log_odds_of_the_labels_and_useless_features_are_left_out(int count, double tolerance)
    {
        var fitted = ProbeFit.Of(Features, Pairs(count, strength: 2))!;
        Assert.All(fitted.Head.Features, feature => Assert.Equal(Pooling.Mean, feature.Pooling));
        Assert.Equal(2, fitted.Head.Weights[0][0], tolerance);
        var unseen = Pairs(5000, strength: 2).Average(pair => fitted.Head.Score(StatesOf(pair)) > 0 ? 1.0 : 0);
        Assert.Equal(unseen, fitted.Accuracy, tolerance / 5);
    }

    [Fact]
    public void Pairs_of_one_prompt_cannot_vouch_for_each_other()
    {
        var copies = Pairs(40, strength: 0).SelectMany(pair => Enumerable.Repeat(pair, 3)).ToList();
        Assert.InRange(ProbeFit.Of(Features, copies)!.Accuracy, 0.2, 0.7);
        Assert.Equal(1, ProbeFit.Of(Features, [.. copies.Select((pair, i) => pair with { Prompt = $"{i}" })])!.Accuracy);
    }

    [SlowFact]
    public void Random_labels_rarely_pass_for_better_than_chance() =>
        Assert.InRange(Enumerable.Range(0, 100).Count(_ =>
            new Probe { Preference = ProbeFit.Of(Features, Pairs(60, strength: 0)) }.Agreement()!.Value.Accuracy.Low > 0.5), 0, 15);

    [Fact]
    public void One_pair_is_learned_without_a_claim_and_equal_answers_teach_nothing()
    {
        var one = Pairs(1, strength: 2);
        var fitted = ProbeFit.Of(Features, one)!;
        Assert.Equal((0.5, true), (fitted.Accuracy, fitted.Head.Score(StatesOf(one[0])) > 0));
        Assert.Equal(0, ProbeFit.Of(Features, [new("", [.. Features.Select(_ => new float[Width])])])!.Head.Score(StatesOf(one[0])));
    }

    [Theory]
    [InlineData("Why?", "why")]
    [InlineData("How do I boil an egg?", "So, how do I boil an egg?")]
    [InlineData("Why?", " ")]
    [InlineData("Why?", "it is so and it is so and it is so and it is so and it is so")]
    public void Echoes_loops_and_empty_answers_lose_however_relevant_and_likely_they_look(string prompt, string answer)
    {
        var probe = new Probe { Relevance = new(new ProbeHead([Features[0]], [[1]]), 0.3) };
        double Grade(string text, float relevance, double logProb) => probe.GradeOf(prompt, text,
            new AnswerStates(new Dictionary<Feature, float[]> { [Features[0]] = [relevance] }, logProb, 1)).Values[0];
        Assert.True(Grade(answer, 50, 0) < Grade("Nobody knows that.", -1, -3));
    }

    [Fact]
    public void Without_labels_an_answer_beats_a_restatement_that_looks_more_relevant()
    {
        var probe = new Probe { Relevance = new(new ProbeHead([Features[0]], [[1]]), 0.3) };
        double Grade(string text, float relevance) => probe.GradeOf("How do I boil an egg?", text,
            new AnswerStates(new Dictionary<Feature, float[]> { [Features[0]] = [relevance] }, -1, 1)).Values[0];
        Assert.True(Grade("You boil an egg.", 3) < Grade("Lower it into simmering water for seven minutes.", 1));
    }

    [Fact]
    public void A_probe_keeps_its_bits_in_its_file_and_a_later_format_is_refused()
    {
        var probe = new Probe { Reader = "a", Preference = ProbeFit.Of(Features, Pairs(20, strength: 2)) };
        Assert.Equivalent(probe, Probe.FromJson(probe.ToJson()), strict: true);
        Assert.Contains("format is 3", Assert.Throws<JsonException>(() => Probe.FromJson((probe with { Format = 3 }).ToJson())).Message);
    }

    [Fact]
    public void There_are_two_hundred_different_prompts() => Assert.Equal(200, BuiltInPrompts.All.Distinct().Count());

    [Fact]
    public void Only_answers_to_different_prompts_count_as_beginning_alike()
    {
        Assert.Equal(["ah", ""], new[] { "Ah, my dear!", "Yes." }.Select(Degeneration.Opening));
        Assert.Equal(0, Degeneration.Alike([["a", "a", ""], ["b", "b", ""]]));
        Assert.Equal(0.5, Degeneration.Alike([["a", "a"], ["a", "b"]]));
    }

    private static AnswerStates StatesOf(StateDifference pair) => new(Features.Zip(pair.Values).ToDictionary(), null, 0);

    private List<StateDifference> Pairs(int count, double strength) => [.. Enumerable.Range(0, count).Select(i =>
    {
        var values = Array.ConvertAll(Features, _ => Normal.Samples(_random, 0, 1).Take(Width).Select(x => (float)x).ToArray());
        values[0][0] *= _random.NextDouble() < 1 / (1 + Math.Exp(-strength * values[0][0])) ? 1 : -1;
        return new StateDifference($"{i}", values);
    })];
}
