using System.Text.Json;
using SelfJudge.Modeling.Files;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Modeling.Learning;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Serialization;

namespace SelfJudge.Runs.Logs;

/// <summary>
/// A pair of the last step of a preference stage, and how likely its responses are, once the stage is over, under the
/// final policy and the reference: one line of <c>last-step.jsonl</c>, with the texts in TRL's columns. Log-probabilities
/// are sums over the response's tokens, in nats. Its ids are those that were trained on, so that whoever loads the model
/// can compare.
/// </summary>
internal sealed record LastStepRow
{
    public required long RunStep { get; init; }
    public required string Stage { get; init; }
    public required int Step { get; init; }
    public required List<TurnColumns> Prompt { get; init; }
    public required List<TurnColumns> Chosen { get; init; }
    public required List<TurnColumns> Rejected { get; init; }
    public required IReadOnlyList<int> PromptIds { get; init; }
    public required IReadOnlyList<int> ChosenIds { get; init; }
    public required IReadOnlyList<int> RejectedIds { get; init; }
    public double PolicyChosenLogp { get; init; }
    public double PolicyRejectedLogp { get; init; }
    public double RefChosenLogp { get; init; }
    public double RefRejectedLogp { get; init; }

    // The first release wrote these texts under the names that now hold turns.
    public string PromptText => Prompt[^1].Content;
    public string ChosenText => Chosen[^1].Content;
    public string RejectedText => Rejected[^1].Content;

    private static readonly JsonSerializerOptions Json =
        new(JsonStyle.SnakeCase) { Encoder = System.Text.Encodings.Web.JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static LastStepRow Of(TripletRow row) =>
        new LastStepRow
        {
            RunStep = row.RunStep,
            Stage = row.Stage,
            Step = row.Step,
            Prompt = row.Prompt,
            Chosen = row.Chosen,
            Rejected = row.Rejected,
            PromptIds = row.PromptIds,
            ChosenIds = row.ChosenIds,
            RejectedIds = row.RejectedIds,
        };

    public static LastStepRow Of(long runStep, StageRecipe stage, PreferenceExample example, PreferencePair pair) =>
        new LastStepRow
        {
            RunStep = runStep,
            Stage = stage.Name,
            Step = stage.Steps,
            Prompt = TurnColumns.Of(example.Prompt),
            Chosen = TurnColumns.OfResponse(example.Chosen),
            Rejected = TurnColumns.OfResponse(example.Rejected),
            PromptIds = pair.Prompt,
            ChosenIds = pair.Chosen,
            RejectedIds = pair.Rejected,
        };

    /// <summary>Computes the log-probabilities and writes the file, whole or not at all.</summary>
    public static async Task Write(string path, IReadOnlyList<LastStepRow> rows, IModelHost host, string policy, string reference)
    {
        var sequences = rows.SelectMany(r =>
            new[] { new ResponseSequence([.. r.PromptIds], [.. r.ChosenIds]), new ResponseSequence([.. r.PromptIds], [.. r.RejectedIds]) })
                .ToList();
        var byPolicy = await host.LogProbsAsync(policy, sequences, CancellationToken.None);
        var byReference = await host.LogProbsAsync(reference, sequences, CancellationToken.None);
        var lines = rows.Select((r, i) => JsonSerializer.Serialize(r with
        {
            PolicyChosenLogp = byPolicy[2 * i],
            PolicyRejectedLogp = byPolicy[2 * i + 1],
            RefChosenLogp = byReference[2 * i],
            RefRejectedLogp = byReference[2 * i + 1],
        }, Json));
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        AtomicFolder.WriteFile(path, string.Concat(lines.Select(l => l + "\n")));
    }
}
