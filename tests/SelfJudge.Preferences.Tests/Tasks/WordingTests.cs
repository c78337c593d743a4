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
