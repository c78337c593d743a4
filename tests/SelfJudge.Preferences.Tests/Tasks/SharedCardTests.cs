using SelfJudge.Preferences.Faithfulness;
using SelfJudge.Preferences.Tasks;

namespace SelfJudge.Preferences.Tests.Tasks;

public sealed class SharedCardTests
{
    private static readonly Lazy<(TaskCard Own, TaskCard Shared)> Cards = new(() =>
    {
        List<DraftExample> examples =
        [
            .. PlantSheet.Texts.Select(text => new DraftExample(PlantSheet.Task.Format.Write(text.Cells), text.Text)),
            new("name: Zyxwv; plant: rose", "Zyxwv is a rose. Mrs Quimby owes 481516 pounds."),
        ];
        var format = PlantSheet.Task.Format;
        var texts = examples.ConvertAll(example => new RowText(format.Read(example.Input), example.Answer));
        var judge = new FaithfulnessScore(FaithfulnessRecipe.Strict, null) { Cells = CellHabits.Fit(format, texts) };
        var own = new TaskCard(PlantSheet.Task, new(), judge, null, null) { Examples = examples };
        return (own, TaskCard.FromJson(SharedCard.Of(own, examples).ToJson()));
    });

    [Theory]
    [InlineData("zyxw")]
    [InlineData("quim")]
    [InlineData("481516")]
    public void A_word_of_one_example_is_not_shared(string secret)
    {
        var (own, shared) = Cards.Value;
        Assert.Contains(secret, own.ToJson(), StringComparison.OrdinalIgnoreCase);
        Assert.DoesNotContain(secret, shared.ToJson(), StringComparison.OrdinalIgnoreCase);
    }

    [Theory]
    [InlineData("Echo is a white rose.", false)]
    [InlineData("Echo is a red rose.", true)]
    [InlineData("Echo is a rose.", true)]
    public void The_shared_judge_still_finds_faults(string text, bool isFaulty)
    {
        var faults = Cards.Value.Shared.Judge.Cells!.FaultsOf("name: Echo; plant: rose; colour: white", text);
        Assert.Equal(isFaulty, faults.Exists(fault => fault.IsSerious));
    }
}
