using System.IO.Enumeration;
using SelfJudge.Abstractions;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Runs.Folders;

/// <summary>
/// Where the files and folders lie that callers may name to a silo: runs below one folder, and what is only read below that or another.
/// What counts is where a path really leads, and where links below it lead. Nor do they say where a key goes that the silo has.
/// </summary>
/// <param name="runs">The only place where something is written for a caller.</param>
/// <param name="models">Models, data and templates.</param>
public sealed class CallersRoots(string runs, string models)
{
    private readonly string _runs = RunId.RealPath(runs), _models = RunId.RealPath(models);

    /// <summary>Where runs are made.</summary>
    internal string Runs => _runs;

    /// <summary>Behind the name of a key's variable, that of the one with the address for which it is.</summary>
    private const string AddressSuffix = "_ADDRESS";

    /// <exception cref="UnauthorizedAccessException">The folder of the run, or something that its recipe names, lies elsewhere; or a judge
    /// is to have a key that is not for it.</exception>
    /// <exception cref="RecipeException">The recipe cannot be read.</exception>
    public void Check(RunRequest run)
    {
        Check("the run's folder", run.Folder, [_runs]);
        // Before the recipe's own checks, which open templates.
        var recipe = RecipeFile.ParseUnchecked(run.Recipe, "recipe");
        foreach (var (key, path) in RecipePaths.Of(recipe))
            Check($"recipe: {key}", path, [_runs, _models]);
        // Any variable of the silo's could be named, and any address.
        foreach (var judge in recipe.Judge.Endpoints)
            if (judge.KeyEnv is { } key && Environment.GetEnvironmentVariable(key + AddressSuffix) != judge.Address)
                throw new UnauthorizedAccessException($"recipe: judge.endpoints: {judge.Name}: this silo sends what {key} holds to that "
                    + $"address alone which its environment has in {key}{AddressSuffix}");
    }

    /// <exception cref="UnauthorizedAccessException">Its folder or its template lies elsewhere.</exception>
    public void Check(ModelReference model)
    {
        if (model.Folder is { } folder)
            Check("the model", folder, [_runs, _models]);
        if (DialogueTemplate.IsFile(model.DialogueTemplate))
            Check("the dialogue template", model.DialogueTemplate, [_runs, _models]);
    }

    /// <exception cref="UnauthorizedAccessException">One of the judge's templates lies elsewhere.</exception>
    public void Check(JudgeRequest request) => CheckTemplates(request.Templates.Where(JudgeTemplate.IsFile));

    /// <exception cref="UnauthorizedAccessException">One of these files lies elsewhere.</exception>
    public void CheckTemplates(IEnumerable<string> files)
    {
        foreach (var file in files)
            Check("the template", file, [_runs, _models]);
    }

    private static void Check(string what, string path, IReadOnlyList<string> roots)
    {
        var (seen, left) = (new HashSet<string>(StringComparer.Ordinal), new Stack<string>([path]));
        while (left.TryPop(out var next))
        {
            var real = RunId.RealPath(next);
            if (!seen.Add(real))
                continue;
            if (!roots.Any(root => IsBelow(real, root)))
                throw new UnauthorizedAccessException($"{what}: {path}{(next == path ? "" : $" leads by {next}")} is outside of where this "
                    + $"silo lets callers name anything: put it below {string.Join(" or ", roots)}");
            if (!Directory.Exists(real))
                continue;
            foreach (var link in LinksBelow(real))
                left.Push(link);
            if (AdapterFolder.IsAdapter(real) && AdapterFolder.ReadConfig(real).BaseModel is { } under && Path.Exists(under))
                left.Push(under);
        }
    }

    private static bool IsBelow(string path, string root) =>
        path == root || path.StartsWith(Path.EndsInDirectorySeparator(root) ? root : root + Path.DirectorySeparatorChar,
            StringComparison.Ordinal);

    private static FileSystemEnumerable<string> LinksBelow(string folder) =>
        new(folder, (ref entry) => entry.ToFullPath(), new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = 0 })
        {
            ShouldIncludePredicate = (ref entry) => IsLink(ref entry),
            ShouldRecursePredicate = (ref entry) => !IsLink(ref entry),
        };

    private static bool IsLink(ref FileSystemEntry entry) => entry.Attributes.HasFlag(FileAttributes.ReparsePoint);
}
