using SelfJudge.Modeling.Files;
using SelfJudge.Preferences.Data;
using SelfJudge.Runs.Folders;

namespace SelfJudge.Runs.Teaching;

/// <summary>Saves a person's labels beside a run that is about to be deleted. Nothing could make them again.</summary>
internal static class KeptLabels
{
    /// <summary>Returns what to tell the user; null if no person has labelled a pair.</summary>
    public static string? Save(RunFolder run)
    {
        var isOfProgram = KnownRuns.WithRecipes([run]) is [var (_, recipe)]
            && !recipe.Stages.Any(stage => stage.Teacher is { IsPerson: true });
        if (isOfProgram || new LabelBook(run).Pairs().ToList() is not [_, ..] pairs)
            return null;
        var path = Enumerable.Range(1, int.MaxValue)
            .Select(n => $"{Path.TrimEndingDirectorySeparator(run.Path)}-labels{(n == 1 ? "" : $"-{n}")}.jsonl")
            .First(free => !Path.Exists(free));
        AtomicFolder.WriteFile(path, file => PreferenceWriter.Write(file, path, pairs, arePlain: false));
        return $"the {pairs.Count} pairs that a person labelled are kept in {path}";
    }
}
