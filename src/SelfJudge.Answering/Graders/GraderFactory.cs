using System.Text.Json;
using Json.Schema;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Judging;

namespace SelfJudge.Answering.Graders;

/// <summary>Makes a grader of its description. Nothing is started or asked yet.</summary>
internal static class GraderFactory
{
    private const string UsualColumn = "answer";

    /// <exception cref="UserError">A file, folder or key is missing, or a pattern or schema is wrong.</exception>
    public static IGrader Open(GraderRecipe grader, TimeProvider time)
    {
        try
        {
            if (grader.FindProblem() is { } problem)
                throw new ArgumentException(problem);
            if (grader.Directory is { } folder && !Directory.Exists(folder))
                throw new ArgumentException($"there is no folder {folder}");
            return Of(grader, time);
        }
        catch (Exception e) when (e is ArgumentException or JsonException or JsonSchemaException)
        {
            throw new UserError($"grader {grader.Name}: {e.Message}");
        }
    }

    /// <summary>Finds out what <see cref="Open"/> would refuse.</summary>
    public static void Check(GraderRecipe grader, TimeProvider time) => (Open(grader, time) as IDisposable)?.Dispose();

    /// <summary>The grader with its folder as an absolute path, so that it means the same when a run is resumed from elsewhere.</summary>
    public static GraderRecipe Rooted(GraderRecipe grader) =>
        (grader.Program ?? grader.Python) is null && grader.Check != GraderCheck.JsonSchema ? grader
            : grader with { Directory = RecipePaths.Absolute(grader.Directory ?? ".") };

    private static IGrader Of(GraderRecipe grader, TimeProvider time) => grader switch
    {
        { Program: not null } => ProgramGrader.Of(grader, time),
        { Python: { } named } => PythonGrader.Of(grader, FileOf(grader, named[..named.LastIndexOf(':')]), named.Split(':')[^1], time),
        { Address: not null, Model: not null } => new ChatGrader(Endpoint(grader, time), grader),
        { Endpoint: { } endpoint } => new AddressGrader(endpoint, KeyOf(grader), time),
        { Check: GraderCheck.Ifeval } => CheckGrader.Instructions(),
        { Check: GraderCheck.Exact } => CheckGrader.Exact(grader.Against ?? UsualColumn),
        { Check: GraderCheck.Number } => CheckGrader.Number(grader.Against ?? UsualColumn),
        { Check: GraderCheck.Regex } => CheckGrader.Pattern(grader.Against!),
        { Check: GraderCheck.JsonSchema } => CheckGrader.Schema(File.ReadAllText(FileOf(grader, grader.Against!))),
        _ => throw new ArgumentException("say what it is: a program, a Python function, an address or a check"),
    };

    private static ChatEndpoint Endpoint(GraderRecipe grader, TimeProvider time)
    {
        _ = KeyOf(grader);
        return ChatEndpoint.Open(grader.Endpoint!, time);
    }

    private static string? KeyOf(GraderRecipe grader) => grader.KeyEnv is not { } variable ? null
        : Environment.GetEnvironmentVariable(variable)?.Trim() is { Length: > 0 } key ? key
        : throw new ArgumentException($"there is no environment variable {variable}, or it is empty");

    private static string FileOf(GraderRecipe grader, string named)
    {
        var path = Path.GetFullPath(Path.Combine(grader.Directory ?? ".", named));
        return File.Exists(path) ? path : throw new ArgumentException($"there is no file {path}");
    }
}
