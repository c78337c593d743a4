using SelfJudge.Answering.Answers;
using SelfJudge.Answering.Benchmarks;
using SelfJudge.Answering.Exercises;
using SelfJudge.Preferences.Sampling;

namespace SelfJudge.Answering.Tests.Exercises;

public sealed class RepairTests
{
    private const string Prompt = "Tell me about tea. Use no commas.", Own = "The exercise has its own version.";

    private static readonly Exercise NoComma = new(new Question(1, Prompt, [Rule.Checked("punctuation:no_comma")]), Own, "")
    {
        Keep = text => text.Replace(",", "", StringComparison.Ordinal),
    };

    [Theory]
    [InlineData("Tea is hot, and often green.", "Tea is hot and often green.")]
    [InlineData("Tea is a hot drink. Tea is a hot drink. Tea is a hot drink.", "Tea is a hot drink.")]
    [InlineData("Tea is *very* *hot* today.", "Tea is very hot today.")]
    [InlineData("<<Tea>>\n\nTea is a [hot] drink.", "Tea is a hot drink.")]
    [InlineData("tea is what i drink.", "Tea is what I drink.")]
    [InlineData("TEA IS A HOT DRINK.", "Tea is a hot drink.")]
    [InlineData(Prompt, Own)]
    public void A_faulty_answer_is_rejected_for_its_repaired_version(string answer, string repaired)
    {
        var pair = Repair.Of(NoComma, Answer(answer, FinishReason.Stop))!;
        Assert.Equal((repaired, answer), (pair.Chosen, pair.Rejected));
    }

    [Fact]
    public void An_answer_that_did_not_stop_loses_its_unfinished_end() =>
        Assert.Equal("Tea is a drink.", Repair.Of(NoComma, Answer("Tea is a drink. And then we", FinishReason.Length))!.Chosen);

    [Fact]
    public void An_answer_without_a_fault_makes_no_pair() => Assert.Null(Repair.Of(NoComma, Answer("Tea is a drink.", FinishReason.Stop)));

    private static CompletionResult Answer(string text, FinishReason finish) => new(text, 0, finish, 1, 0);
}
