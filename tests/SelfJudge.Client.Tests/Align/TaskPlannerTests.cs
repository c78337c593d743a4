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
