using SelfJudge.Preferences.Feedback;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Randomness;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Settings;
using SelfJudge.Preferences.Tournaments;

namespace SelfJudge.Preferences.Tests.Feedback;

public sealed class JudgeFeedbackTests
{
    [Fact]
    public async Task A_judge_that_grades_is_asked_once_and_the_best_meets_the_worst()
    {
        for (var seed = 0UL; seed < 200; seed++)
        {
            var judge = new ByNumber();
            var texts = Numbers(2 + (int)(seed % 11), seed);
            var bracket = await Play(judge, texts, seed);
            var preference = Assert.Single(TripletSelection.From(bracket, TripletPattern.BestAgainstWorst).Preferences);
            Assert.Equal((1, $"{texts.Count - 1}", "0"), (judge.Calls, texts[preference.Chosen], texts[preference.Rejected]));
        }
    }

    [Fact]
    public async Task A_judge_that_only_compares_plays_the_same_bracket()
    {
        var texts = Numbers(7, 3);
        var judge = new ByNumber();
        var compared = await Play(new PairwiseJudge(judge), texts, 3);
        var graded = await Play(new ByNumber(), texts, 3);
        Assert.Equal(graded.Matches.Concat(graded.Further).Select(m => (m.First, m.Second, m.Verdict.ScoreFirst)),
            compared.Matches.Concat(compared.Further).Select(m => (m.First, m.Second, m.Verdict.ScoreFirst)));
        Assert.Equal(6 + compared.Further.Count, judge.Calls);
    }

    [Fact]
    public async Task Identical_completions_make_no_preference() =>
        Assert.Empty(TripletSelection.From(await Play(new ByNumber(), ["1", "1", "1"], 1), TripletPattern.BestAgainstWorst).Preferences);

    [Fact]
    public async Task A_prior_can_make_another_completion_the_worst()
    {
        var matches = new Matches(new ByNumber(), new Candidates([], ["0", "1", "2", "3"]), [0, 0, -5, 0], null);
        var bracket = await JudgeFeedback.Tournament(matches, 1, TripletPattern.BestAgainstWorst, Revisions.Latest, null, default);
        Assert.Equal(2, Assert.Single(TripletSelection.From(bracket, TripletPattern.BestAgainstWorst).Preferences).Rejected);
    }

    [Theory]
    [InlineData(4, 0)]
    [InlineData(8.5, 2)]
    public async Task The_first_completion_is_rejected_only_if_it_is_clearly_worse(double first, int rejected)
    {
        const TripletPattern Pattern = TripletPattern.BestAgainstFirst;
        var matches = new Matches(new ByNumber(), new Candidates([], ["0", "9", "1", "5"]), [first, 0, 0, 0], null);
        var bracket = await JudgeFeedback.Tournament(matches, 1, Pattern, Revisions.Latest, null, default);
        var preference = Assert.Single(TripletSelection.From(bracket, Pattern).Preferences);
        Assert.Equal((1, rejected), (preference.Chosen, preference.Rejected));
    }

    private static List<string> Numbers(int count, ulong seed) => [.. CounterRandom.Permutation(count, seed).Select(n => $"{n}")];

    private static Task<Bracket> Play(IJudge judge, List<string> texts, ulong seed) => JudgeFeedback.Tournament(
        new Matches(judge, new Candidates([], texts), null, null), seed, TripletPattern.BestAgainstWorst, Revisions.Latest, null, default);

    private sealed class ByNumber : PointwiseJudge
    {
        public int Calls { get; private set; }

        public override Task<IReadOnlyList<Grade>> Grade(Candidates candidates, Cohort? cohort, CancellationToken cancellation)
        {
            Calls++;
            return Task.FromResult<IReadOnlyList<Grade>>([.. candidates.Texts.Select(text => new Grade([int.Parse(text)]))]);
        }
    }
}
