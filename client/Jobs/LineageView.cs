using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Logs;

namespace SelfJudge.Client.Jobs;

/// <summary>Prints the line of runs that led to a model.</summary>
internal static class LineageView
{
    /// <summary>Prints nothing for a run that continues no other.</summary>
    /// <returns>The number of prompts whose answers it has printed.</returns>
    public static int Print(RunFolder folder)
    {
        if (Lineage.Find(folder) is not { } line)
            return 0;
        var measured = line.Latest();
        // A task learns from examples, which a count of 0 labels would seem to deny.
        var isTask = measured?.Measure is "chrF" or "accuracy";
        string[] heads = ["run", "prompts", "labels", measured?.Measure ?? "score", "distance", "change"];
        Tables.Print(heads, line.Runs().Zip(line.Scores(), string[] (run, score) =>
        [
            run.Name, $"{run.Prompts:N0}", isTask && run.Labels == 0 ? "" : $"{run.Labels:N0}",
            $"{score:0.##}", $"{run.Distance:0.0}", run.Verdict(),
        ]), yielding: 0);
        foreach (var (place, prompt) in line.Prompts.Index())
        {
            Console.WriteLine();
            Console.Out.WriteWrapped(prompt);
            foreach (var run in line.Runs().Where(run => place < run.Answers.Count))
                Console.Out.WriteWrapped($"  {run.Name}: {run.Answers[place].ReplaceLineEndings(" ").Trim()}");
        }
        Console.WriteLine();
        return line.Prompts.Count;
    }
}
