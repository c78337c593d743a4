using SelfJudge.Preferences.Faithfulness;
using SelfJudge.Preferences.Rewriting;
using SelfJudge.Preferences.Tasks;

namespace SelfJudge.Preferences.Tests.Tasks;

public sealed class GroundingTests
{
    private const string Rose = "name: Nimbus; plant: rose; colour: pink";

    private static readonly string[] Extras =
        ["It survives frost down to {0} degrees.", "Slugs leave it alone.", "We bred it in Kent over {0} years."];

    private static readonly List<RowText> Padded = [.. PlantSheet.Texts.Select((example, n) =>
        example with { Text = $"{example.Text} {string.Format(null, Extras[n % 3], 200 + n)} Order today." })];

    [Fact]
    public void Wording_that_all_examples_share_is_not_outside_their_rows()
    {
        var stock = PlantSheet.Texts.ConvertAll(example => example with { Text = $"{example.Text} Order today." });
        Assert.InRange(Grounding.Fit(stock).ShareOutside(stock), 0, 0.02);
        Assert.InRange(Grounding.Fit(Padded).ShareOutside(Padded), Grounding.MuchOutside, 0.35);
    }

    [Theory]
    [InlineData("Nimbus is a pink rose. Slugs leave it alone. Order today.", "Nimbus is a pink rose. Order today.")]
    [InlineData("Nimbus is a pink rose, which won 3 medals.", "Nimbus is a pink rose.")]
    [InlineData("Nimbus is a pink rose with long thorns.", "Nimbus is a pink rose.")]
    [InlineData("<p>Slugs leave it alone. <b>Nimbus</b> is a pink rose.</p><ul><li>Bred in <i>Kent</i></li></ul>",
        "<p><b>Nimbus</b> is a pink rose.</p>")]
    [InlineData("<p>Nimbus is a pink rose.<br />Slugs leave it alone.</p>", "<p>Nimbus is a pink rose.</p>")]
    [InlineData("Nimbus is a pink climbing rose.", null)]
    public void Only_what_the_row_gives_is_kept_and_markup_stays_balanced(string text, string? kept) =>
        Assert.Equal(kept, new Trimmer(Padded).Trim(new(PlantSheet.Task.Format.Read(Rose), text)));

    [Theory]
    [InlineData("Nimbus is a pink rose. Slugs leave it alone.", "not in the row: “Slugs leave it alone”")]
    [InlineData("Nimbus is a pink rose. Order today.", null)]
    public void A_model_that_has_learned_whole_texts_is_told_what_it_adds(string text, string? check)
    {
        var card =
            new TaskCard(PlantSheet.Task, new(), new(new(), null), null, null) { Grounding = Grounding.Fit(Padded) };
        Assert.Equal(check, Review.Of(TaskCard.FromJson(card.ToJson()), new(Rose, text, -1, 10, false)).Check);
        Assert.True(card.LeavesFactsUnchecked());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_earlier_judge_checks_no_facts_if_its_examples_say_more_than_their_rows(bool arePadded)
    {
        var texts = arePadded ? Padded : PlantSheet.Texts;
        var card = new TaskCard(PlantSheet.Task, new(), new(new(), WritingHabits.Fit(PlantSheet.Examples)), null, null)
        {
            Examples = texts.ConvertAll(text => new DraftExample(PlantSheet.Task.Format.Write(text.Cells), text.Text)),
        };
        Assert.Equal(arePadded, card.LeavesFactsUnchecked());
    }
}
