using SelfJudge.Preferences.Data.Tasks;
using SelfJudge.Preferences.Faithfulness;
using SelfJudge.Preferences.Tasks;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Preferences.Tests.Tasks;

/// <summary>The filled rows of the sample sheet.</summary>
internal static class PlantSheet
{
    public static string File { get; } = Path.Combine(TestData.RepositoryRoot(), "samples/plants/plants.csv");

    public static TaskRecipe Task { get; } = new()
    {
        Fill = "label",
        From = ["name", "plant", "colour", "season", "height", "light", "fragrant", "good for"],
    };

    public static List<Description> Examples { get; } =
        [.. from row in SheetRows.Read(File, Task, new(), false)
            where row.Given is not null
            select new Description(row.Prompt[^1].Content, row.Given!)];

    public static List<RowText> Texts { get; } = Examples.ConvertAll(example => example.In(Task.Format));
}
