using System.Text.Json;
using SelfJudge.Abstractions;
using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Folders;

namespace SelfJudge.Runs.Logs;

/// <summary>A held-out prompt, with the answers of the model that a run began with and of its own.</summary>
/// <param name="Row">The prompt's row, for graders.</param>
/// <param name="Best">The answer of <see cref="Yardstick.Best"/>.</param>
internal sealed record YardstickRow(IReadOnlyList<Turn> Prompt, string? Row, ulong Seed, Completion? Before = null,
    Completion? After = null, Completion? Best = null)
{
    public IReadOnlyList<Turn> WithRow() => [.. Prompt.SkipLast(1), Prompt[^1] with { Row = Row }];
}

/// <summary>
/// The file <c>yardstick.json</c>: what every run of a line answers, with the same seeds and settings.
/// </summary>
/// <param name="HasOracle">Whether the prompts are those of a built-in world.</param>
/// <param name="Best">The line's best run; null if that made the model with which this run began.</param>
internal sealed record Yardstick(SamplingOptions Sampling, List<YardstickRow> Rows, bool HasOracle = false,
    string? Best = null)
{
    private static readonly JsonSerializerOptions Json = new(JsonLines.Json)
    {
        IgnoreReadOnlyProperties = true,
        Converters = { new SnakeCaseEnums() },
    };

    public static Yardstick Of(SamplingOptions sampling, IEnumerable<IReadOnlyList<Turn>> prompts) =>
        new(sampling, [.. prompts.Select((prompt, i) => new YardstickRow(prompt, prompt[^1].Row, (ulong)i))]);

    /// <exception cref="InvalidDataException">The file is damaged.</exception>
    public static Yardstick? Find(RunFolder run) => JsonLines.Read<Yardstick>(run.Yardstick, Json).FirstOrDefault();

    public void Write(RunFolder run) => JsonLines.Write(run.Yardstick, [this], Json);

    /// <summary>What the next run begins with.</summary>
    /// <param name="hasFallenBack">Whether the run has given up the model that it trained last.</param>
    public Yardstick HandedOn(bool hasFallenBack) => this with
    {
        Rows = Rows.ConvertAll(row => row with { Before = hasFallenBack ? row.Before : row.After, After = null }),
    };
}
