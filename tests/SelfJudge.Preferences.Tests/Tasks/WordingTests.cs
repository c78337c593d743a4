using SelfJudge.Preferences.Faithfulness;
using SelfJudge.Preferences.Records;
using SelfJudge.Preferences.Rewriting;

namespace SelfJudge.Preferences.Tests.Tasks;

/// <summary>Texts that are true and clumsy, although the examples have each pair of their words.</summary>
public sealed class WordingTests
{
    private static readonly RecordFormat Format = new(["name", "wood", "padded", "stackable"]);

    private static readonly CellHabits Habits = CellHabits.Fit(Format, [.. Enumerable.Range(0, 24).Select(Example)]);

    [Theory]
    [InlineData("Zed has a pine frame. It is padded and is stackable.", true)]
    [InlineData("Zed is a pine frame. It is padded and is stackable.", false)]
    [InlineData("Zed has a pine frame. It is padded but is stackable.", false)]
    public void A_spliced_phrase_or_a_false_contrast_is_written_again(string text, bool isGood)
    {
        var passage = Passage.Of(Habits, Format.Read("name: Zed; wood: pine; padded: yes; stackable: yes"), text);
        Assert.Equal((true, isGood), (passage.IsSound, passage.IsGood));
    }

    [Theory]
    [InlineData("Zed", "zed has a pine frame.")]
    [InlineData("Zed", "Zeds has a pine frame.")]
    [InlineData("Zed (Two)", "Zed (Two has a pine frame.")]
    [InlineData("Zed", "Zed has a pine.")]
    public void A_garbled_value_or_a_lost_noun_is_not_learned(string name, string text)
    {
        var row = Format.Read($"name: {name}; wood: pine");
        Assert.True(Passage.Of(Habits, row, $"{name} has a pine frame.").IsGood);
        Assert.False(Passage.Of(Habits, row, text).IsWorthLearning);
    }

    [Fact]
    public void One_careless_example_does_not_excuse_a_bare_value()
    {
        var habits = Fit(24, n => (n % 2 == 0 ? "wood: light" : "wood: dark",
            $"{(n == 0 ? "is" : "has wood that is")} {(n % 2 == 0 ? "light" : "dark")}"));

        Assert.Contains(habits.FaultsOf("name: Zed; wood: dark", "Zed is dark."), fault => fault.IsSerious);
    }

    [Fact]
    public void A_no_that_few_examples_state_in_several_ways_is_still_needed()
    {
        var habits = Fit(20, n => n switch
        {
            0 => ("padded: no", "is not padded"),
            1 or 2 => ("padded: no", "is hard"),
            3 or 4 => ("padded: yes", "is padded"),
            _ => ("wood: pine", "is pine"),
        });

        Assert.Contains(habits.FaultsOf("name: Zed; wood: pine; padded: no", "Zed is pine."), fault => fault.IsSerious);
        Assert.DoesNotContain(habits.FaultsOf("name: Zed; padded: no", "Zed is hard."), fault => fault.IsSerious);
    }

    [Fact]
    public void The_words_of_one_column_do_not_state_another_that_goes_with_it()
    {
        var habits = CellHabits.Fit(Format, [.. Enumerable.Range(0, 24).Where(n => n / 2 % 4 != 3).Select(Example)]);

        Assert.Contains(habits.FaultsOf("padded: no; stackable: no", "It is not padded."),
            fault => fault is { Kind: FaultKind.Missing, Subject: "stackable" });
    }

    private static CellHabits Fit(int count, Func<int, (string Cells, string Said)> example) => CellHabits.Fit(Format,
        [.. from n in Enumerable.Range(0, count)
            let name = $"Bo{(char)('a' + n)}"
            select new RowText(Format.Read($"name: {name}; {example(n).Cells}"), $"{name} {example(n).Said}.")]);

    private static RowText Example(int n)
    {
        var name = $"Bo{(char)('a' + n)}";
        var wood = new[] { "pine", "teak", "birch", "maple", "cedar" }[n % 5];
        var (padded, stackable, said) = (n / 2 % 4) switch
        {
            0 => ("yes", "yes", "padded and is stackable"),
            1 => ("yes", "no", "padded but is not stackable"),
            2 => ("no", "no", "not padded and is not stackable"),
            _ => ("no", "yes", "not padded but is stackable"),
        };
        var opening = n % 2 == 0 ? $"is a {wood} stool" : $"has a {wood} frame";
        return new(Format.Read($"name: {name}; wood: {wood}; padded: {padded}; stackable: {stackable}"),
            $"{name} {opening}. It is {said}.");
    }
}
