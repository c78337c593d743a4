using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;

namespace SelfJudge.SystemTests;

/// <summary>The shape of the sources: what refers to what.</summary>
public sealed partial class ArchitectureTests
{
    // Lowest first. A project refers to those before it only.
    private static readonly string[] Layers =
    [
        "SelfJudge.ChatTemplates", "SelfJudge.Preferences", "SelfJudge.CommandLine", "SelfJudge.Modeling", "SelfJudge.World",
        "SelfJudge.Abstractions", "SelfJudge.Runs", "SelfJudge.Reproduction", "SelfJudge.Grains", "SelfJudge.Answering",
        "SelfJudge.Evaluation", "SelfJudge.Hosting",
    ];

    private static readonly string Sources = Path.GetFullPath(Path.Combine(Path.GetDirectoryName(ThisFile())!, "..", "..", "src"));

    [Fact]
    public void Projects_refer_downwards_only()
    {
        var projects = Directory.GetFiles(Sources, "*.csproj", SearchOption.AllDirectories)
            .ToDictionary(p => Path.GetFileNameWithoutExtension(p), File.ReadAllText);
        Assert.Equal(Layers.Order(StringComparer.Ordinal), projects.Keys.Order(StringComparer.Ordinal));
        foreach (var (project, text) in projects)
            foreach (var referred in Referred().Matches(text).Select(m => m.Groups[1].Value))
                Assert.True(Array.IndexOf(Layers, referred) < Array.IndexOf(Layers, project),
                    $"{project} refers to {referred}, which stands above it");
    }

    [Fact]
    public void What_a_remote_client_needs_has_no_tensor_library_behind_it()
    {
        Assert.Equal(["SelfJudge.Abstractions", "SelfJudge.ChatTemplates", "SelfJudge.Preferences"],
            Behind("SelfJudge.Abstractions").Order(StringComparer.Ordinal));

        static IEnumerable<string> Behind(string project) =>
            Referred().Matches(File.ReadAllText(Path.Combine(Sources, project, project + ".csproj")))
                .SelectMany(m => Behind(m.Groups[1].Value)).Append(project).Distinct();
    }

    [Fact]
    public void No_folders_refer_to_each_other_in_a_circle()
    {
        var files = (from path in Directory.GetFiles(Sources, "*.cs", SearchOption.AllDirectories).Where(IsOurs)
                     let text = CommentOrText().Replace(File.ReadAllText(path), "")
                     select (Folder: FolderOf(path), Space: Namespace().Match(text).Groups[1].Value, Text: text)).ToList();
        var types = files.SelectMany(f => Declared().Matches(f.Text), (f, m) => (f, m)).ToLookup(t => t.m.Groups[1].Value, t => t.f);
        var uses = from file in files
                   let open = Import().Matches(file.Text).Select(m => m.Groups[1].Value).Append(file.Space).ToList()
                   from used in Word().Matches(file.Text).SelectMany(word => types[word.Value])
                   where used.Folder != file.Folder && open.Exists(o => $"{o}.".StartsWith($"{used.Space}.", StringComparison.Ordinal))
                   group used.Folder by file.Folder;
        var graph = uses.ToDictionary(g => g.Key, g => g.Distinct().ToList());
        Assert.True(graph.Count > 30, "the sources were not found");
        var circle = FindCircle(graph);
        Assert.True(circle is null, $"a circle of folders: {string.Join(" -> ", circle ?? [])}");
    }

    // A step is the same under every kind of judge.
    [Fact]
    public void In_a_training_step_only_the_stages_judge_knows_the_probe()
    {
        string[] folders = ["SelfJudge.Runs/Stages", "SelfJudge.Grains/Prompts", "SelfJudge.Grains/Training"];
        Assert.Equal(["ProbePairs.cs", "StageJudge.cs"],
            from folder in folders
            from file in Directory.GetFiles(Path.Combine(Sources, folder), "*.cs", SearchOption.AllDirectories)
            where Regex.IsMatch(CommentOrText().Replace(File.ReadAllText(file), ""), @"\bProbe(Learner|Judge|Reader|File|Head)?\b")
            orderby file
            select Path.GetFileName(file));
    }

    [Fact]
    public void Revisions_are_compared_in_one_file() => Assert.Equal(["RevisionRules.cs"],
        AllFiles().Where(file => Regex.IsMatch(File.ReadAllText(file), @" ([<>]=?|[!=]=) Revisions\.")).Select(Path.GetFileName));

    [Fact]
    public void A_file_can_be_read_in_one_go() =>
        Assert.All(AllFiles(), file => Assert.True(File.ReadLines(file).Count() <= 350, $"{file} has more than 350 lines"));

    // What a file of another format holds on one line, such as a row of JSON, is on one line of a raw literal too.
    [Fact]
    public void A_line_can_be_read_without_scrolling()
    {
        foreach (var file in AllFiles())
        {
            var isInLiteral = false;
            foreach (var (index, line) in File.ReadLines(file).Index())
            {
                var marks = line.Replace("@\"\"\"", "", StringComparison.Ordinal).Split("\"\"\"").Length - 1;
                Assert.True(line.Length <= 140 || isInLiteral || marks > 0,
                    $"{file}:{index + 1} has {line.Length} characters, of at most 140");
                isInLiteral ^= marks % 2 == 1;
            }
        }
    }

    // As 'dotnet format' orders them, which takes minutes to say so.
    [Fact]
    public void Imports_are_in_order() => Assert.All(AllFiles(), file =>
    {
        var imports = File.ReadLines(file).Select(line => AnyImport().Match(line).Groups[1].Value).Where(name => name.Length > 0).ToList();
        Assert.Equal(imports.OrderBy(name => name.Split('.')[0] != nameof(System)).ThenBy(name => name, StringComparer.OrdinalIgnoreCase),
            imports);
    });

    [Fact]
    public void A_circle_is_found()
    {
        Dictionary<string, List<string>> graph = new() { ["a"] = ["b"], ["b"] = ["c", "d"], ["c"] = [], ["d"] = ["b"] };
        Assert.Equal(["b", "d", "b"], FindCircle(graph));
        graph["d"] = ["c"];
        Assert.Null(FindCircle(graph));
    }

    private static List<string> AllFiles()
    {
        var root = Path.GetFullPath(Path.Combine(Sources, ".."));
        string[] folders = ["src", "client", "silo", "bench", "samples", "tests"];
        var files = folders.SelectMany(f => Directory.GetFiles(Path.Combine(root, f), "*.cs", SearchOption.AllDirectories)).Where(IsOurs)
            .ToList();
        Assert.True(files.Count > 300, "the sources were not found");
        return files;
    }

    // Blocks declare the weights that they compute with, so they count as one folder with the decoder's weights.
    private static string FolderOf(string file) => Path.GetRelativePath(Sources, Path.GetDirectoryName(file)!).Replace('\\', '/')
        .Replace("Decoders/Blocks", "Decoders", StringComparison.Ordinal);

    private static List<string>? FindCircle(IReadOnlyDictionary<string, List<string>> graph)
    {
        var (done, path) = (new HashSet<string>(), new List<string>());
        return graph.Keys.Select(Visit).FirstOrDefault(c => c is not null);

        List<string>? Visit(string folder)
        {
            if (path.IndexOf(folder) is >= 0 and var at)
                return [.. path[at..], folder];
            if (!done.Add(folder))
                return null;
            path.Add(folder);
            var circle = graph.GetValueOrDefault(folder, []).Select(Visit).FirstOrDefault(c => c is not null);
            path.RemoveAt(path.Count - 1);
            return circle;
        }
    }

    private static bool IsOurs(string file) =>
        !file.Contains($"{Path.DirectorySeparatorChar}obj{Path.DirectorySeparatorChar}", StringComparison.Ordinal);

    private static string ThisFile([CallerFilePath] string file = "") => file;

    [GeneratedRegex("""ProjectReference Include="[^"]*/([\w.]+)\.csproj""")]
    private static partial Regex Referred();

    [GeneratedRegex(@"(?s:""{3}.*?""{3})|//[^\n]*|(?<!\$)""[\w ,=()$]*[""]")]
    private static partial Regex CommentOrText();

    [GeneratedRegex(@"^namespace ([\w.]+);", RegexOptions.Multiline)]
    private static partial Regex Namespace();

    [GeneratedRegex(@"^using (?:static )?(SelfJudge[\w.]*);", RegexOptions.Multiline)]
    private static partial Regex Import();

    [GeneratedRegex(@"^using ([\w.]+);$")]
    private static partial Regex AnyImport();

    [GeneratedRegex(@"(?<![\w.])\w+")]
    private static partial Regex Word();

    [GeneratedRegex(@"^(?:(?:public|internal|sealed|static|abstract|readonly|partial|ref|unsafe)\s+)*"
        + @"(?:record struct|record|class|struct|interface|enum)\s+(\w+)", RegexOptions.Multiline)]
    private static partial Regex Declared();
}
