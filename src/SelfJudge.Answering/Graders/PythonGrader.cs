using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Nodes;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Answering.Graders;

/// <summary>Makes a program of a reward function that was written for TRL, with the Python that is first on the path.</summary>
internal static class PythonGrader
{
    /// <param name="file">The function's file.</param>
    public static ProgramGrader Of(GraderRecipe grader, string file, string function, TimeProvider time)
    {
        using var source = new StreamReader(typeof(PythonGrader).Assembly.GetManifestResourceStream("trl_grader.py")!);
        var start = new ProcessStartInfo(OperatingSystem.IsWindows() ? "python" : "python3", ["-c", source.ReadToEnd(), file, function])
        {
            WorkingDirectory = grader.Directory,
        };
        return new ProgramGrader(start, candidates => Request(candidates, grader.Format), grader with { EchoId = true }, time);
    }

    private static JsonObject Request(Candidates candidates, TrlFormat? format)
    {
        var request = GraderProtocol.Request(candidates);
        var hasMessages = GraderProtocol.RowOf(candidates)["prompt"] is { } given ? given is JsonArray : candidates.Prompt.Count > 1;
        request["conversational"] = format is null ? hasMessages : format == TrlFormat.Conversational;
        request["completion_ids"] = JsonSerializer.SerializeToNode(candidates.Ids?.Completions);
        request["thoughts"] = JsonSerializer.SerializeToNode(candidates.Texts.Select(text => ThoughtMarks.SplitAny(text).Thoughts));
        request["answers"] = JsonSerializer.SerializeToNode(candidates.Texts.Select(text => ThoughtMarks.SplitAny(text).Answer));
        return request;
    }
}
