using System.Text.Json;
using SelfJudge.Abstractions;
using SelfJudge.Answering.Models;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Answering.Answers;

/// <summary>
/// A batch of prompts, each sampled and played by its own grain. Results go to a file in the order of the input as they
/// come; a file that holds some of them already is gone on with.
/// </summary>
internal sealed class Submission(IReadOnlyList<IReadOnlyList<Turn>> prompts, SubmittedModel model, SamplingOptions sampling, int samples,
    ulong seed, MatchPrior prior, string output)
{
    // Prompts under way: few at first, so that results come early, and more with each result until they fill a host's batches.
    private const int FirstWindow = 16, Window = 128;

    private readonly Answerer _answerer = new(model, sampling, samples, seed, prior);

    /// <summary>The same in every line of its file.</summary>
    public string Job => _answerer.Job;

    /// <summary>What stands in its place in lines that the first release wrote.</summary>
    public string? FirstReleaseJob => _answerer.FirstReleaseJob();

    /// <summary>The ids that the user gave to prompts, in their order; empty where there are none.</summary>
    public IReadOnlyList<JsonElement?> Ids { get; init; } = [];

    /// <summary>Results that the output file holds already. A last line cut short is cut off.</summary>
    /// <exception cref="UserError">The file belongs to another submission, or is damaged.</exception>
    public IReadOnlyList<PromptResult> ReadDone() => [.. StreamDone()];

    /// <summary>The same, one at a time.</summary>
    public IEnumerable<PromptResult> StreamDone() => ResultLines.Read(output, PromptResult.Beginning, Check);

    /// <summary>Does what is left, and hands each result on once it is in the file.</summary>
    /// <exception cref="UserError">The file cannot be written, the cluster has no model host, or a prompt failed.</exception>
    public async Task Run(IGrainFactory grains, int done, Action<PromptResult> finished, CancellationToken cancellation)
    {
        await using var file = ResultLines.Append(output);
        using var hosts = _answerer.Hosts(grains);
        await hosts.Open();
        var playing = new Queue<(int Index, Task<PromptOutcome> Outcome)>();
        for (var next = done; next < prompts.Count || playing.Count > 0;)
        {
            var window = Math.Min(Window, FirstWindow + next - playing.Count - done);
            for (; next < prompts.Count && playing.Count < window; next++)
            {
                var place = next;
                playing.Enqueue((place, hosts.Do(place, host => _answerer.Play(grains, host, place, prompts[place], cancellation),
                    cancellation)));
            }
            var (index, outcome) = playing.Dequeue();
            PromptResult result;
            try
            {
                result = PromptResult.Of(Job, prompts[index], await outcome.WaitAsync(cancellation));
            }
            catch (Exception e) when (e is not OperationCanceledException)
            {
                throw new UserError($"prompt {index} failed: {e.Message}\nthe "
                    + $"{index} before it are in {output}; run the same command to continue");
            }
            await file.WriteLineAsync((result with { Id = Ids.ElementAtOrDefault(index) }).ToJson());
            finished(result);
        }
    }

    private PromptResult Check(int index, string line)
    {
        PromptResult result;
        try
        {
            result = PromptResult.FromJson(line);
        }
        catch (JsonException e)
        {
            throw new UserError($"{output}:{index + 1}: not a result of 'submit': {e.Message} Name another file with --out");
        }
        // The first release put a built-in template in the place of a model's own, and one file must not mix the two.
        if (result.Job != Job && result.Job != FirstReleaseJob)
            throw new UserError($"{output}:{index + 1}: made with "
                + (DialogueTemplate.BuiltIn.FirstOrDefault(t => _answerer.FirstReleaseJob(t.Name) == result.Job) is { } earlier
                    ? $"the dialogue template {earlier.Name}; go on with --template {earlier.Name}, or "
                    : "another model, template, sampling, number of samples, prior or seed; ") + "name another file with --out");
        if (index >= prompts.Count || result.Index != index || !result.Prompt.SequenceEqual(PromptTurn.Of(prompts[index])))
            throw new UserError($"{output}:{index + 1}: belongs to other prompts than those submitted; name another file with --out");
        return result;
    }
}
