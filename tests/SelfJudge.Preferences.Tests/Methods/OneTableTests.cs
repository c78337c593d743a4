using System.Text.RegularExpressions;

namespace SelfJudge.Preferences.Tests.Methods;

/// <summary>Methods are told apart by their specs alone. Whoever else does drifts.</summary>
public sealed partial class OneTableTests
{
    [Fact]
    public void Nobody_else_names_a_method()
    {
        var root = AppContext.BaseDirectory;
        while (!File.Exists(Path.Combine(root, "SelfJudge.Actors.sln")))
            root = Path.GetDirectoryName(root)!;
        var sources = new[] { "src", "client", "silo", "bench" }.SelectMany(f =>
            Directory.EnumerateFiles(Path.Combine(root, f), "*.cs", SearchOption.AllDirectories))
            .Select(f => Path.GetRelativePath(root, f).Replace('\\', '/'))
            .Where(f => !f.Contains("/obj/") && !f.Contains("/bin/")).ToList();
        Assert.True(sources.Count > 200);
        Assert.Matches(Named(), "stage.Method == StageMethod.Sft");
        Assert.DoesNotContain(sources, f => Named().IsMatch(File.ReadAllText(Path.Combine(root, f))));
    }

    // A recipe that is written in code names its stages' methods, as one in YAML does.
    [GeneratedRegex(@"(?<!\bMethod = )\bStageMethod\.")]
    private static partial Regex Named();
}
