using System.Text.Json;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Logs;

namespace SelfJudge.Runs.Stages;

/// <summary>A learning batch's prompts, in the order of its file. None is held out.</summary>
internal sealed class BatchData : TrainingData
{
    private static readonly JsonSerializerOptions Json = new(JsonLines.Json) { Converters = { new SnakeCaseEnums() } };

    private readonly SpilledList<IReadOnlyList<Turn>> _prompts;

    /// <exception cref="DataException">The folder does not have the batch's prompts.</exception>
    public BatchData(RunFolder folder, BatchRecipe batch)
    {
        _prompts = SpilledRows.Prompts(JsonLines.Read<Line>(folder.BatchPrompts, Json).Where(line => line.IsAsked)
            .Select(IReadOnlyList<Turn> (line) => [.. line.Turns[..^1], line.Turns[^1] with { Row = line.Row }]));
        if (_prompts.Count != batch.Prompts)
            throw new DataException($"{folder.BatchPrompts} has {_prompts.Count} of the batch's {batch.Prompts} "
                + $"prompts: put the file back, or submit {batch.Name} again");
    }

    public override int? PromptCount => _prompts.Count;
    public override IReadOnlyList<PreferenceExample> Pairs => [];
    public override IReadOnlyCollection<string> Principles => [];
    public override IReadOnlyList<PreferenceExample> HeldOutPairs => [];
    public override IReadOnlyList<IReadOnlyList<Turn>> HeldOutPrompts => [];

    public override IReadOnlyList<PreferenceExample> PairsFor(string? principle) => [];

    public override IReadOnlyList<PreferenceExample> HeldOutPairsFor(string principle) => [];

    public override IReadOnlyList<Turn> Prompt(long n) => _prompts[(int)(n % _prompts.Count)];

    /// <summary>The rows that have a prompt, counted from 1.</summary>
    public static IEnumerable<int> AskedRows(RunFolder folder) =>
        from line in JsonLines.Read<Line>(folder.BatchPrompts, Json).Index()
        where line.Item.IsAsked
        select line.Index + 1;

    // What training needs of a batch's stored prompt. A row with an error has nothing to answer.
    private sealed record Line(Turn[] Turns, string? Row = null, string? Error = null, string? Given = null)
    {
        public bool IsAsked => Error is null && Given is null;
    }
}
