using System.Text.Json;
using SelfJudge.Answering.Answers;
using SelfJudge.Answering.Graders;
using SelfJudge.Modeling.Files;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Graders;

namespace SelfJudge.Hosting;

/// <summary>
/// Graders that the user's consoles give to the local cluster. They pass through the cluster's folder, which only that user can write, so
/// no call over the network can make a silo start a program.
/// </summary>
internal sealed class LocalGraders(TimeProvider time) : IAddedGraders, IDisposable
{
    private readonly Dictionary<string, RegisteredGrader> _open = [];

    private static string Folder => Path.Combine(LocalCluster.Folder, "graders");

    /// <summary>A name for exactly this definition and this code. So one job's grader never replaces another's.</summary>
    public static string NameOf(GraderRecipe grader) =>
        $"{grader.Name[..Math.Min(grader.Name.Length, 40)]}-{Answerer.HashOf(JsonOf(grader) + GraderSources.TextOf(grader))}";

    public static void Add(GraderRecipe grader) =>
        AtomicFolder.WriteFile(Path.Combine(Directory.CreateDirectory(Folder).FullName, $"{NameOf(grader)}.json"), JsonOf(grader));

    // The definition is a caller's. Its files are not even read unless the user has added it.
    public RegisteredGrader? Find(GraderRecipe definition) =>
        Directory.Exists(Folder) && Directory.EnumerateFiles(Folder, "*.json").Select(File.ReadAllText).Contains(JsonOf(definition))
            ? Find(NameOf(definition)) : null;

    public RegisteredGrader? Find(string name)
    {
        lock (_open)
        {
            var file = Path.Combine(Folder, $"{name}.json");
            if (_open.TryGetValue(name, out var open) || !GraderRecipe.IsName(name) || !File.Exists(file))
                return open;
            var grader = JsonSerializer.Deserialize<GraderRecipe>(File.ReadAllText(file))!;
            return _open[name] = NameOf(grader) == name ? new RegisteredGrader(grader.Name, GraderFactory.Open(grader, time), grader)
                : throw new Preferences.Judging.GraderException(
                    $"grader {grader.Name} was edited since this job began: undo that, or start a new job");
        }
    }

    public void Dispose()
    {
        foreach (var grader in _open.Values)
            grader.Dispose();
    }

    private static string JsonOf(GraderRecipe grader) => JsonSerializer.Serialize(grader with { Weight = 1 });
}
