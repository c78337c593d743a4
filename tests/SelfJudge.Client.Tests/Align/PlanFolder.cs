using SelfJudge.Answering;
using SelfJudge.Hosting;
using SelfJudge.Hosting.Aligning;
using SelfJudge.Preferences.Data.Tasks;
using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Logs;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Client.Tests.Align;

/// <summary>Files and earlier runs to plan with. Nothing is trained.</summary>
internal sealed class PlanFolder : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public static AlignOptions Llama => new() { Model = TestData.Path("llama") };

    public static string Plants => Path.Combine(TestData.RepositoryRoot(), "samples", "plants", "plants.csv");

    public string Root => _folder.Path;

    /// <summary>What the last plan has told its user.</summary>
    public List<string> Said { get; } = [];

    public void Dispose() => _folder.Dispose();

    public string Write(string name, string header, int rows, Func<int, string> row)
    {
        File.WriteAllLines(_folder.In(name), Enumerable.Range(0, rows).Select(row).Prepend(header));
        return _folder.In(name);
    }

    public async Task<Recipe> Plan(AlignOptions options, FixedMachine? machine = null)
    {
        Said.Clear();
        Notes.RedirectTo(Said.Add);
        return await new Alignment(options, null, machine ?? new()).Plan(default);
    }

    /// <summary>The options that continue a run of these options.</summary>
    public async Task<AlignOptions> After(AlignOptions options)
    {
        var recipe = await Plan(options);
        var run = new RunFolder(Directory.CreateDirectory(_folder.In("monday")).FullName);
        var result = new RunResult
        {
            RunId = "r",
            Name = recipe.Name,
            Seed = recipe.Seed,
            TotalSeconds = 1,
            Stages = [],
            Triplets = TripletCounts.None,
            Recipe = RecipeFile.Render(recipe),
            Environment = new("cpu", 1, "", ""),
        };
        await File.WriteAllTextAsync(run.Recipe, result.Recipe);
        await File.WriteAllTextAsync(run.Result, result.ToJson());
        if (recipe.Task is not null)
            TaskLogs.Write(run, new ExampleData(recipe).Examples);
        return new() { Model = run.Path };
    }
}
