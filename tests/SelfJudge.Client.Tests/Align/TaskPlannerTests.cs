using SelfJudge.Answering;
using SelfJudge.Preferences.Data.Tasks;
using SelfJudge.Preferences.Tasks;

namespace SelfJudge.Client.Tests.Align;

public sealed class TaskPlannerTests : IDisposable
{
    private readonly PlanFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(30, AnswerKind.Value)]
    [InlineData(3, AnswerKind.Label)]
    public async Task Copies_of_rows_do_not_make_labels(int answers, AnswerKind kind)
    {
        var sheet = _folder.Write("a.csv", "id,note,way", 60,
            n => $"{n},{(n < 30 ? "Trip" : "TRIP ")} {n % 30},{n % answers} km");

        var recipe = await _folder.Plan(PlanFolder.Llama with { Data = [sheet], Fill = "way" });

        Assert.Equal(kind, recipe.Task!.Answers);
        Assert.Equal(12, new ExampleData(recipe).HeldOut.Count);
    }

    [Fact]
    public async Task A_sheet_that_is_given_twice_keeps_its_judge()
    {
        var options = PlanFolder.Llama with { Data = [PlanFolder.Plants, PlanFolder.Plants], Fill = "label" };
        Assert.True((await _folder.Plan(options)).ChecksFaithfulness);
    }

    [Fact]
    public async Task Copies_of_rows_do_not_hide_an_id()
    {
        var sheet = _folder.Write("a.csv", "item,note,way", 60, n => $"P-{n % 30},Trip {n % 30},{n % 30} km");
        var recipe = await _folder.Plan(PlanFolder.Llama with { Data = [sheet], Fill = "way" });
        Assert.Equal(["note"], recipe.Task!.From);
    }

    [Theory]
    [InlineData("The {0} is a {1} stool.", false, UnsupportedText.Drop, "after: The B")]
    [InlineData("Sit down, it is {1}.", false, UnsupportedText.Mark, "Too little remains")]
    [InlineData("The {0} is a {1} stool.", true, UnsupportedText.Learn, "learned whole")]
    public async Task Texts_that_say_more_than_their_rows_are_quoted_and_dealt_with(string opening, bool areWhole,
        UnsupportedText way, string told)
    {
        string[] colours = ["red", "blue", "green"];
        var sheet = _folder.Write("a.csv", "name,colour,text", 26, n => $"Bo{(char)('a' + n)},{colours[n % 3]},\""
            + string.Format(null, opening, $"Bo{(char)('a' + n)}", colours[n % 3]) + $" It bears {n + 50} kg.\"");
        var recipe = await _folder.Plan(PlanFolder.Llama with { Data = [sheet], Fill = "text", WholeTexts = areWhole });
        var isTrimmed = way == UnsupportedText.Drop;
        Assert.Equal((way, isTrimmed), (recipe.Task!.Unsupported, recipe.ChecksFaithfulness));
        Assert.All(new ExampleData(recipe).Answers, answer => Assert.NotEqual(isTrimmed, answer.Chosen.Contains("kg")));
        Assert.Matches($@"% of the examples' words, such as “It bears \d+ kg” and “[\s\S]*{told}",
            string.Concat(_folder.Said));
    }

    [Fact]
    public async Task The_plants_are_rewritten_and_get_no_warning()
    {
        var recipe = await _folder.Plan(PlanFolder.Llama with { Data = [PlanFolder.Plants], Fill = "label" });
        Assert.True(recipe.Task!.Rewrite);
        Assert.DoesNotMatch("warning|invent", string.Concat(_folder.Said));
    }

    [Fact]
    public async Task Corrections_that_do_not_fit_the_memory_are_refused()
    {
        var first = _folder.Write("a.csv", "question,answer", 20, n => $"Is {n} due?,kind {n % 2}");
        var more = _folder.Write("b.csv", "question,answer", 2, n => $"Was {n} due?,kind {n}");
        var options = await _folder.After(PlanFolder.Llama with { Data = [first] }) with { Data = [more] };

        var refusal = await Assert.ThrowsAsync<UserError>(() => _folder.Plan(options, new(memory: 1000)));

        Assert.StartsWith("stage SFT needs", refusal.Message);
    }
}
