using SelfJudge.Preferences.Faithfulness;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Statistics;
using SelfJudge.Preferences.Tasks;

namespace SelfJudge.Preferences.Tests.Tasks;

public sealed class FaithfulnessTests
{
    private const string Row = "name: Nimbus; plant: rose; colour: pink; height: 60 cm; fragrant: no";

    private static readonly TaskRecipe Plants = PlantSheet.Task;
    private static readonly List<Description> Examples = PlantSheet.Examples;
    private static readonly FaithfulnessScore Score = new(new(), WritingHabits.Fit(Examples));

    [Theory]
    [InlineData("Nimbus is a rose. It grows to 60 cm and is not fragrant.", "missing: colour")]
    [InlineData("It is a pink rose. It grows to 60 cm and is not fragrant.", "missing: name")]
    [InlineData("Nimbus is a pink rose. It grows to 60 cm.", "missing: fragrant")]
    [InlineData("Nimbus is a fragrant pink rose. It grows to 60 cm.", "wrong: fragrant")]
    [InlineData("Nimbus is a pink rose. It grows to 600 cm and is not fragrant.", "missing: height")]
    [InlineData("Nimbus is a pink rose for pots. It grows to 60 cm and is not fragrant.", "not in the row: pots")]
    [InlineData("Nimbus is a pink rose with pink flowers. It grows to 60 cm and is not fragrant.", "repeated: pink")]
    [InlineData("Nimbus is a rose of pink. It grows to 60 cm and is not fragrant.", "unusual wording: pink .")]
    [InlineData("Nimbus is a pink rose. It grows to 60 cm and is, not fragrant.", "unusual wording: is ,")]
    [InlineData("Nimbus is a rose of 60 cm. It grows to pink and is not fragrant.", "wrong: colour")]
    [InlineData(Row, "copies the row")]
    public void A_faulty_text_loses_to_a_faithful_one_and_is_told_why(string text, string remark)
    {
        var faithful = Grade("Nimbus is a pink rose. It grows to 60 cm and is not fragrant.");
        var verdict = faithful.Against(Grade(text));
        Assert.Equal((1, null), (verdict.Winner, verdict.Judgments[0].RemarkFirst));
        Assert.Contains(remark, verdict.Judgments[0].RemarkSecond);
    }

    [Fact]
    public void Another_alphabet_gives_the_same_faults()
    {
        var habits = WritingHabits.Fit(Examples.Select(Cyrillic));
        foreach (var (one, other) in Examples.Zip(Examples.Skip(1)))
        {
            var mixed = new Description(one.Record.Text, other.Text);
            Assert.Equal(Score.Habits!.FaultsOf(mixed).Select(fault => (fault.Kind, fault.Certainty)),
                habits.FaultsOf(Cyrillic(mixed)).Select(fault => (fault.Kind, fault.Certainty)));
        }

        static Description Cyrillic(Description text) => new(Shifted(text.Record.Text), Shifted(text.Text));
        static string Shifted(string text) => string.Concat(text.Select(c =>
            char.IsAsciiLetterLower(c) ? (char)(c - 'a' + 'а') : char.IsAsciiLetter(c) ? (char)(c - 'A' + 'А') : c));
    }

    [Fact]
    public void A_code_stands_for_the_words_that_the_examples_give_it()
    {
        var habits = WritingHabits.Fit(Examples.Select(e => new Description(Coded(e.Record.Text), e.Text)));
        var faults = habits.FaultsOf(new(Coded(Row), "Nimbus is a white rose. It grows to 60 cm and is not fragrant."));
        Assert.Equal("missing: colour; not in the row: white", FaithfulnessScore.Describe(faults));

        static string Coded(string record) => record.Replace("pink", "PK").Replace("white", "WT");
    }

    [Fact]
    public void A_script_without_spaces_is_split_into_characters() =>
        Assert.Equal(["赤", "い", "rose", "60", "cm"], Word.Split("赤いRose、60cm").Select(word => word.Stem));

    [Fact]
    public void The_judge_suits_only_texts_that_follow_from_their_rows()
    {
        Assert.True(FaithfulnessScore.Suits(Examples));
        Assert.False(FaithfulnessScore.Suits(
            [.. Examples.Zip(Examples.Skip(7), (one, other) => new Description(one.Record.Text, other.Text))]));
    }

    [Fact]
    public void A_stored_judge_gives_the_same_grades()
    {
        var stored = TaskCard.FromJson(new TaskCard(Plants, new(), Score, null, null).ToJson()).Judge;
        Assert.All(Examples, e =>
            Assert.Equal(Score.FaultsOf(Row, e.Text, false), stored.FaultsOf(Row, e.Text, false)));
    }

    [Fact]
    public void A_word_of_both_a_value_and_its_column_is_needed_once() => Assert.DoesNotContain(
        Score.FaultsOf("name: Nimbus; plant: ice plant", "Nimbus is an ice plant.", false),
        fault => fault.Kind == FaultKind.Missing);

    [Theory]
    [InlineData(Row, "Nimbus is a pink rose. It grows to 60 cm and is not fragrant.", false, null)]
    [InlineData(Row, "Nimbus is a rose. It grows to 60 cm and is not fragrant.", false, "missing: colour")]
    [InlineData(Row, "Nimbus is a fragrant pink rose. It grows to 60 cm.", false, "wrong: fragrant")]
    [InlineData(Row, "Nimbus is a pink rose. It grows to 60 cm and is not fragrant", true, "cut off")]
    [InlineData("name: Countess Zenobia; plant: rose", "Countess Zenobia is a rose.", false, null)]
    [InlineData("name: Where is my parcel?", "Where is my parcel?", false, "the input is unlike any example")]
    public void A_review_says_what_to_check_only_where_there_is_doubt(string row, string text, bool isCut,
        string? check)
    {
        var familiar = FamiliarInputs.Fit(Examples.Select(example => example.Prompt), Plants.Format);
        var card = TaskCard.FromJson(new TaskCard(Plants, new(), Score, null, null, familiar).ToJson());

        var review = Review.Of(card, new(row, text, LogProb: -4, Tokens: 20, isCut));

        Assert.Equal((check, check is not null), (review.Check, review.Doubt >= 50));
    }

    [Fact]
    public void The_doubt_of_a_label_rises_as_its_likelihood_falls()
    {
        var card = new TaskCard(new() { Answers = AnswerKind.Label }, new(), new(new(), null), ["a"], null);

        var doubts = Array.ConvertAll([0, -0.001, -0.01, -1, -1e6],
            logProb => Review.Of(card, new("Why?", "a", logProb, 2, false)).Doubt);

        Assert.Equal(doubts.Distinct().Order(), doubts);
        Assert.Equal((0, 100), (doubts[0], doubts[^1]));
    }

    // sacrebleu.sentence_chrf of version 2.6.0.
    [Theory]
    [InlineData("The cat sat on the mat.", "A cat is on the mat.", 56.52510327349417)]
    [InlineData("ab", "abc d", 47.169811320754704)]
    [InlineData("赤いバラ🌹です", "白いバラ🌹", 48.701958839573514)]
    [InlineData("", "x", 0)]
    public void Chrf_is_that_of_sacrebleu(string answer, string reference, double expected) =>
        Assert.Equal(expected, 100 * Chrf.Of(answer, reference), 9);

    private static Grade Grade(string text) =>
        Score.GradeOf(Score.FaultsOf(Row, text, isCutOff: false), likelihood: -1);
}
