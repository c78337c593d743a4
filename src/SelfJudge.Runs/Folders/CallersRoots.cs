using System.IO.Enumeration;
using SelfJudge.Abstractions;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Runs.Folders;

/// <summary>
/// Restricts the paths that callers may name to a silo. Runs must lie below one folder, and files that are only read below that or a second
/// one. The check follows links, including links below a named folder. Callers also cannot choose the address to which the silo sends a
/// key.
/// </summary>
/// <param name="runs">The only folder in which the silo writes for a caller.</param>
/// <param name="models">Models, data and templates.</param>
public sealed class CallersRoots(string runs, string models)
{
    private readonly string _runs = RunId.RealPath(runs), _models = RunId.RealPath(models);

    /// <summary>Where runs are made.</summary>
    internal string Runs => _runs;

    /// <summary>Appended to the name of a key's variable, this names the variable with the only address that may receive the key.</summary>
    private const string AddressSuffix = "_ADDRESS";

    /// <exception cref="UnauthorizedAccessException">The run's folder or a path in its recipe lies outside the roots, or a judge would
    /// receive a key that is meant for another address.</exception>
    /// <exception cref="RecipeException">The recipe cannot be read.</exception>
    public void Check(RunRequest run)
    {
        Check("the run's folder", run.Folder, [_runs]);
        // This runs before the recipe's own checks, because those open templates.
        var recipe = RecipeFile.ParseUnchecked(run.Recipe, "recipe");
        foreach (var (key, path) in RecipePaths.Of(recipe))
            Check($"recipe: {key}", path, [_runs, _models]);
        // Otherwise a recipe could send any of the silo's variables to any address.
        foreach (var judge in recipe.Judge.Endpoints)
            if (judge.KeyEnv is { } key && Environment.GetEnvironmentVariable(key + AddressSuffix) != judge.Address)
                throw new ForbiddenException($"recipe: judge.endpoints: {judge.Name}: this silo sends {key} only to the "
                    + $"address in its variable {key}{AddressSuffix}");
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

    /// <exception cref="UnauthorizedAccessException">The folder of a run or a model lies elsewhere.</exception>
    internal void CheckModel(string folder) => Check("the model", folder, [_runs, _models]);

    private static void Check(string what, string path, IReadOnlyList<string> roots)
    {
        var (seen, left) = (new HashSet<string>(StringComparer.Ordinal), new Stack<string>([path]));
        while (left.TryPop(out var next))
        {
            var real = RunId.RealPath(next);
            if (!seen.Add(real))
                continue;
            if (!roots.Any(root => IsBelow(real, root)))
                throw new ForbiddenException($"{what}: {path}{(next == path ? "" : $" leads by {next}")} is outside the folders "
                    + $"that this silo allows: put it below {string.Join(" or ", roots)}");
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
