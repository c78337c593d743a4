using System.Text.Json;
using SelfJudge.Answering;
using SelfJudge.Evaluation.Benchmarks;
using SelfJudge.Preferences.Data;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Evaluation.Tests.Benchmarks;

public sealed class JudgedBenchmarkTests
{
    [Theory, ThirdPartyData]
    [InlineData("alpaca-7b", 19.610602)]
    [InlineData("phi-2", 4.316258)]
    public void Published_annotations_give_the_figures_of_alpaca_eval(string model, double converged)
    {
        var benchmark = new AlpacaEval();
        var marks = PreferenceFiles.ReadRows(TestData.Path($"shared/alpaca_eval/{model}.annotations.json.gz"), benchmark.MarkOf);
        double Expected(string key) => Json("shared/alpaca_eval/expected.json").GetProperty(model).GetProperty(key).GetDouble();
        var figures = Assert.Single(BenchmarkScore.Of(benchmark, marks)).Figures;
        Assert.Equal(2, figures.Count); // none is length-controlled without the gamed table
        Assert.Equal(Expected("win_rate"), figures[0].Mean, 1e-13);
        Assert.Equal(Expected("standard_error"), (figures[0].High!.Value - figures[0].Mean) / 1.959963985, 1e-13);
        Assert.Equal(Expected("discrete_win_rate"), figures[1].Mean, 1e-13);
        Assert.Equal(Expected("n_total"), figures[0].Count);
        // alpaca-eval stops liblinear at a tolerance of 1e-4. The converged figure is scikit-learn's for the same fit at 1e-8.
        Assert.Equal(converged, 100 * LengthControl.WinRate(marks, []), 1e-4);
        Assert.Equal(Expected("length_controlled_minimal"), converged, 0.07);
    }

    [Fact]
    public void A_preference_of_zero_is_a_tie_and_null_leaves_the_denominator()
    {
        var benchmark = new AlpacaEval();
        Mark Of(string preference) => benchmark.MarkOf(JsonElement.Parse(
            $$"""{"generator_1": "b", "generator_2": "a", "output_1": "😀😀", "output_2": "x", "preference": {{preference}}}"""));
        var score = Assert.Single(BenchmarkScore.Of(benchmark, [Of("0"), Of("null"), Of("2")]));
        Assert.Equal((75, 2, 1, 1), (score.Figures[0].Mean, score.Figures[0].Count, score.Unreadable, Of("1").LengthGap));
        Assert.Throws<FormatException>(() => Of("0.7"));
    }

    [Fact]
    public void The_length_control_recovers_the_win_rate_of_data_made_by_its_own_formula()
    {
        using var folder = new TemporaryFolder();
        static double Share(double gap, double difficulty, double model) => 1 / (1 + Math.Exp(1.5 * Math.Tanh(gap) - difficulty - model));
        var (random, count) = (new Random(1), 400);
        var difficulty = Enumerable.Range(0, count).Select(_ => 4 * random.NextDouble() - 2).ToList();
        var gaps = difficulty.ConvertAll(_ => random.Next(-100, 900));
        var deviation = Math.Sqrt(gaps.Sum(gap => Math.Pow(gap - gaps.Average(), 2)) / (count - 1));
        File.WriteAllLines(folder.In("gamed.csv"), ["preference,index,std_delta_len,instruction_difficulty,not_gamed_baseline,model",
            .. from gap in new[] { -1.0, 1.0 }
               from row in difficulty.Index()
               select $"{Share(gap, row.Item, 0)},{row.Index},{gap},{row.Item},False,gamed"]);
        List<Mark> marks = [.. gaps.Zip(difficulty, (gap, d) => new Mark("a", Share(gap / deviation, d, -0.7)) { LengthGap = gap })];
        var gamed = GamedRow.Read(folder.In("gamed.csv"));
        Assert.Equal(difficulty.Average(d => Share(0, d, -0.7)), LengthControl.WinRate(marks, gamed), 1e-3);
        Assert.Throws<UserError>(() => LengthControl.WinRate([.. marks, .. marks], gamed));
        File.WriteAllText(folder.In("other.csv"), "a,b\n1,2\n");
        Assert.Contains("other.csv:2:", Assert.Throws<DataException>(() => GamedRow.Read(folder.In("other.csv"))).Message);
    }

    [Fact, ThirdPartyData]
    public void Published_judgments_give_the_figures_of_FastChat_and_their_texts_give_their_scores()
    {
        var benchmark = new MtBench { Files = { ["--questions"] = TestData.Path("shared/fastchat/mt_bench/question.jsonl") } };
        var file = TestData.Path("shared/fastchat/mt_bench/model_judgment/gpt-4_single.jsonl.gz");
        var score = Assert.Single(BenchmarkScore.Of(benchmark, PreferenceFiles.ReadRows(file, benchmark.MarkOf)));
        double Expected(string key) =>
            Json("shared/fastchat/mt_bench/model_judgment/expected.json").GetProperty(score.Model).GetProperty(key).GetDouble();
        Assert.Equal(new[] { "average", "first_turn", "second_turn", "rows", "without_a_score" }.Select(Expected),
            [.. score.Figures.Take(3).Select(figure => figure.Mean), score.Judgments, score.Unreadable]);
        Assert.Equal(40, score.Figures.Skip(3).Sum(category => category.Count));
        Assert.All(PreferenceFiles.ReadRows(file, row => Tuple.Create(row.GetProperty("judgment").GetString()!, row.GetProperty("score")
            .GetDouble())),
            row => Assert.Equal(row.Item2, MtBench.RatingIn(row.Item1)));
        Assert.NotEmpty(benchmark.Prepare(benchmark.ReadQuestions(), isEndpoint: true));
        Assert.Equal(80, benchmark.ReadAnswers(TestData.Path("shared/fastchat/mt_bench/model_answer/gpt-4.jsonl"),
            benchmark.ReadQuestions())
            .Answers.Count);
    }

    [Fact]
    public void Two_turns_with_one_rating_make_the_interval_no_narrower_than_one_turn()
    {
        var marks = new[] { 3.0, 5, 4, 6, 7 }.SelectMany((rating, i) =>
            new[] { 1, 2 }.Select(turn => new Mark("a", rating) { Question = i, Turn = turn }));
        var figures = new MtBench().Score([.. marks]).ToList();
        Assert.Equal(5 + 2.776445 * Math.Sqrt(2.5 / 5), figures[0].High!.Value, 1e-5);
        Assert.Equal(figures[1].High!.Value, figures[0].High!.Value, 1e-12);
    }

    [Theory]
    [InlineData("model_1", "model_1", 1.0)]
    [InlineData("model_2", "model_2", 0.0)]
    [InlineData("model_1", "model_2", 0.5)]
    [InlineData("model_1", "tie", 0.5)]
    [InlineData("model_1", "error", null)]
    public void A_pair_is_won_only_in_both_orders(string first, string second, double? value) => Assert.Equal(value, new VicunaBench()
        .MarkOf(
        JsonElement.Parse($$"""{"question_id": 1, "model_1": "a", "model_2": "b", "g1_winner": "{{first}}", "g2_winner": "{{second}}"}""")).Value);

    private static JsonElement Json(string name) => JsonElement.Parse(File.ReadAllText(TestData.Path(name)));
}
