using System.Text.Json;
using SelfJudge.Answering.Models;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Answering.Answers;

/// <summary>
/// A batch of prompts, each sampled and played by its own grain. Results are written in the order of the input, and a file that has
/// some of them already is continued.
/// </summary>
internal sealed class Submission(IReadOnlyList<IReadOnlyList<Turn>> prompts, SubmittedModel model, SamplingOptions sampling, int samples,
    ulong seed, MatchPrior prior, string output)
{
    // Prompts under way: few at first, so that results come early, and more with each result until they fill a host's batches.
    private const int FirstWindow = 16, Window = 128;

    private readonly Answerer _answerer = new(
        BegunJob.ModelOf(output, model, own => new Answerer(own, sampling, samples, seed, prior).Job),
        sampling, samples, seed, prior);

    /// <summary>The same in every line of its file.</summary>
    public string Job => _answerer.Job;

    /// <summary>What stands in its place in lines that the first release wrote.</summary>
    public string? FirstReleaseJob => _answerer.FirstReleaseJob();

    /// <summary>Whether graders choose among several samples.</summary>
    public bool IsGraded => model.Graders is not null && samples > 1;

    public bool PlaysEveryRow => model.TournamentDoubt is null;

    public IEnumerable<string> Summary() => Answers.Summary(model.Card);

    /// <summary>The same prompts with what their file says of them; empty if there is no file.</summary>
    public IReadOnlyList<BatchPrompt> Rows { get; init; } = [];

    public AnswerFile Answers { get; init; } = new(output, AnswerForm.Full, []);

    /// <summary>Gets the answers in place of the file.</summary>
    public TextWriter? Stream { get; init; }

    /// <summary>How many answers the file holds already, in any form.</summary>
    /// <exception cref="UserError">The file belongs to another submission, or is damaged.</exception>
    public int CountDone()
    {
        if (Answers.Form == AnswerForm.Full)
            return StreamDone().Count();
        var done = 0;
        foreach (var line in Answers.Lines(() => done < Rows.Count ? Answers.Before(Rows[done]) : null))
            if (done++ == Rows.Count || !Answers.IsAnswer(line, Rows[done - 1], Job))
                throw new UserError($"{Answers.Place}: row {done} has another prompt, model or setting; name another file with --out");
        Answers.Finish();
        return done;
    }

    /// <summary>Results that the output file holds already. A last line cut short is cut off.</summary>
    /// <exception cref="UserError">The file belongs to another submission, or is damaged.</exception>
    public IReadOnlyList<PromptResult> ReadDone() => [.. StreamDone()];

    /// <summary>The same, one at a time.</summary>
    public IEnumerable<PromptResult> StreamDone() => Answers.Lines(() => PromptResult.Beginning).Select((line, i) => Check(i, line));

    /// <summary>Does what is left, and hands each result on once it is in the file.</summary>
    /// <exception cref="UserError">The file cannot be written, the cluster has no model host, or a prompt failed.</exception>
    public async Task Run(IGrainFactory grains, int done, Action<PromptResult> finished, CancellationToken cancellation)
    {
        try
        {
            await AnswerRest(grains, done, finished, cancellation);
        }
        finally
        {
            Answers.Finish();
        }
    }

    private async Task AnswerRest(IGrainFactory grains, int done, Action<PromptResult> finished, CancellationToken cancellation)
    {
        using var client = _answerer.Client(grains);
        await client.Open();
        await using var file = Stream is null ? Answers.Append() : null;
        var job = new ResumableJob<PromptResult>(output, result => Answers.LineOf(RowAt(result.Index), result), (index, reason) =>
            $"prompt {index} failed: {reason}"
            + (file is null ? "" : $"\nthe {index} before it are in {output}; run the same command to continue"))
        {
            Output = Stream ?? file,
            AtFirst = FirstWindow,
            AtOnce = Window,
            IsOrdered = true,
            Paid = model.Graders is null || file is null ? null
                : new(output, index => Job + JsonSerializer.Serialize(RowAt(index)), result => result.ToJson(), PromptResult.FromJson),
        };
        await job.Run(Enumerable.Range(done, prompts.Count - done), Answer, finished, cancellation);

        async Task<PromptResult> Answer(int index, CancellationToken stop)
        {
            if (!RowAt(index).IsAsked)
                return PromptResult.Unanswered(Job, index, RowAt(index));
            var outcome = await _answerer.Play(client, index, prompts[index], stop);
            return PromptResult.Of(Job, RowAt(index), outcome).Reviewed(model.Card);
        }
    }

    private BatchPrompt RowAt(int index) => Rows.ElementAtOrDefault(index) ?? BatchPrompt.Of(prompts[index]);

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
        if (result.Job != Job && result.Job != FirstReleaseJob)
            throw new UserError($"{output}:{index + 1}: made with {OtherSettings(result.Job)} name another file with --out");
        if (index >= prompts.Count || result.Index != index || !result.Prompt.SequenceEqual(PromptTurn.Of(prompts[index])))
            throw new UserError($"{output}:{index + 1}: belongs to other prompts than those submitted; name another file with --out");
        return result;
    }

    // The first release put a built-in template in the place of a model's own, and one file must not mix the two.
    private string OtherSettings(string job) =>
        DialogueTemplate.BuiltIn.FirstOrDefault(template => _answerer.FirstReleaseJob(template.Name) == job) is { } earlier
            ? $"the dialogue template {earlier.Name}; go on with --template {earlier.Name}, or"
            : "another model, strength, template, sampling, number of samples, prior or seed;";
}
