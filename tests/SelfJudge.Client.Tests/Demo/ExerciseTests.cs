using SelfJudge.Answering;
using SelfJudge.Answering.Answers;
using SelfJudge.Answering.Benchmarks;
using SelfJudge.Client.Demo.Exercises;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Client.Tests.Demo;

public sealed class ExerciseTests
{
    private static readonly Question NoComma = new(1, "?", [Rule.Checked("punctuation:no_comma")]);

    private static ExerciseMaker Maker(ExerciseSplit split) => new(EverydayRequests.Of(split, 20, 1).Select((d, i) =>
        d with { Text = string.Join(' ', OrdinaryText.Paragraphs.Skip(i % 5).Take(4)) }), split);

    [SlowFact]
    public void Exercises_have_all_kinds_but_those_held_out_and_the_chosen_version_keeps_them()
    {
        var exercises = Maker(ExerciseSplit.Train).Make(1000, 1);
        var kinds = exercises.SelectMany(e => e.Question.Instructions).Select(i => i.Kind).ToHashSet();
        Assert.Equal(["detectable_format:constrained_response", "language:response_language"], IfevalChecks.Kinds.Except(kinds));
        Assert.Equal([1, 2, 3], exercises.Select(e => e.Question.Instructions.Count).Distinct().Order());
        Assert.All(exercises, e => Assert.DoesNotContain(false, e.Question.Check(e.Chosen).Strict));
        // The others keep an instruction that was not given.
        Assert.InRange(exercises.Count(e => SamplePairs.Faults(e.Question, e.Rejected) > 0), 750, 900);
        Assert.All(exercises, e => Assert.NotEqual(e.Chosen, e.Rejected));
        Assert.Equal(["other:exclamations", "other:signature"], Maker(ExerciseSplit.Test).Make(30, 1, ExerciseKinds.Unseen)
            .SelectMany(e => e.Question.Instructions).Select(i => i.Kind).Except(kinds).Order());
    }

    [SlowFact]
    public void Topics_and_wordings_are_held_out()
    {
        Assert.Distinct(Enum.GetValues<ExerciseSplit>()
            .SelectMany(split => EverydayRequests.Of(split, int.MaxValue, 1).Select(d => d.Topic).Distinct()));
        static bool HasLastWording(ExerciseSplit split) =>
            Maker(split).Make(400, 1).Any(e => e.Question.Prompt.Contains("Head it with", StringComparison.Ordinal));
        Assert.Equal((false, true), (HasLastWording(ExerciseSplit.Train), HasLastWording(ExerciseSplit.Test)));
    }

    [Fact]
    public void A_draft_loses_markup_repetitions_and_its_unfinished_end() => Assert.Equal("Tea is a drink.\nIt is often hot!",
        Prose.Clean("Here is a list:\n\n1. **Tea** is a drink.\n2. It is often hot!\n3. It is often hot!\nAnd then we"));

    [Fact]
    public void A_wording_is_one_of_its_choices_and_keeps_brackets_that_offer_none() => Assert.Equal(
        ["Add [x] now.", "Add [x].", "Use [x] now.", "Use [x]."], Enumerable.Range(0, 50)
            .Select(seed => Wording.Draw("[Add|Use] [x][ now|].", new((ulong)seed))).Distinct().Order(StringComparer.Ordinal));

    [SlowFact]
    public void Some_rejected_versions_differ_only_by_a_style_that_nobody_asked_for() => Assert.Contains(
        Maker(ExerciseSplit.Train).Make(500, 1),
        e => e.Rejected == $"\"{e.Chosen}\"" && e.Question.Instructions.All(i => i.Kind != "startend:quotation"));

    [SlowFact, Trait("Tier", "Release")]
    public void No_pattern_is_left_in_a_prompt() =>
        Assert.All(Maker(ExerciseSplit.Test).Make(2000, 1), e => Assert.DoesNotMatch("[|@]", e.Question.Prompt));

    [Fact]
    public void Answers_without_sentences_are_refused() =>
        Assert.Throws<UserError>(() => new ExerciseMaker([new Draft("tea", "?", "1 2 3 4.")], ExerciseSplit.Train).Make(1, 1));

    [Fact]
    public void An_obvious_pair_is_short_and_mostly_rejects_scrambled_words_or_another_topic()
    {
        List<Exercise> given = [.. Enumerable.Range(0, 500).Select(i => new Exercise(NoComma, $"t{i} is a b c d e", "edited", $"t{i}"))];
        var pairs = ObviousPairs.Of([.. given, new(NoComma, new string('x', 151), "edited")], 1).ToList();
        Assert.Subset(given.Select(e => e.Chosen).ToHashSet(), pairs.Select(e => e.Chosen).ToHashSet());
        Assert.All(pairs, e => Assert.NotEqual(e.Chosen, e.Rejected));
        Assert.InRange(pairs.Count(e => e.Rejected.Split(' ').Order().SequenceEqual(e.Chosen.Split(' ').Order())), 160, 240);
        Assert.InRange(pairs.Count(e => given.Exists(other => other.Chosen == e.Rejected)), 160, 240);
        Assert.InRange(pairs.Count(e => e.Rejected == "edited"), 70, 130);
    }

    [Fact]
    public void Across_prompts_a_sample_loses_only_on_its_own_topic_and_only_if_it_breaks_the_instruction()
    {
        var quoted = new Question(2, "?", [Rule.Checked("startend:quotation")]);
        static SheetAnswer Answer(params string[] texts) =>
            new(1, "", "", 0, [.. texts.Select(text => new CompletionResult(text, 0, FinishReason.Stop, 1, 0))], []);
        var pairs = SamplePairs.AcrossPrompts([new(NoComma, "", "", "tea"), new(quoted, "", "", "tea"), new(quoted, "", "", "rain")],
            [Answer("hot tea", "faulty, tea"), Answer("\"tea, hot\"", "\"green tea\""), Answer("\"rain, cold\"")], perPrompt: 4);
        Assert.Equal([("hot tea", "\"tea, hot\""), ("\"tea, hot\"", "hot tea")], pairs.Select(e => (e.Chosen, e.Rejected)));
    }

    [Fact]
    public void The_checks_sort_samples_and_grade_the_judge()
    {
        static MatchResult Match(int first, int second, double score) => new()
        {
            Round = 0,
            First = first,
            Second = second,
            Winner = score > 0.5 ? first : second,
            ScoreFirst = score,
            ScoreSecond = 1 - score,
            OrdersAgree = true,
            Judgments = [],
        };
        static SheetAnswer Answer(params MatchResult[] matches) => new(1, "", "", 0, [.. new[] { "cut", "a, b", "good", "c, d" }
            .Select(text => new CompletionResult(text, 0, text == "cut" ? FinishReason.Length : FinishReason.Stop, 1, 0))], matches);
        Assert.Equal([("good", "a, b"), ("good", "c, d")], SamplePairs.Of(NoComma, Answer()).Select(e => (e.Chosen, e.Rejected)));
        SheetAnswer[] judged = [Answer(Match(2, 1, 0.9)), Answer(Match(1, 2, 0.2)), Answer(Match(3, 2, 0.8)), Answer(Match(1, 3, 0.9))];
        Assert.Equal(2.0 / 3, SamplePairs.JudgeAccuracy([.. judged.Select(_ => NoComma)], judged)!.Mean, 9);
    }
}
