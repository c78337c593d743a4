using System.Text.Json;
using SelfJudge.Answering;
using SelfJudge.Answering.Answers;
using SelfJudge.Modeling.Files;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Evaluation.Comparisons;

/// <summary>
/// Judges two sides' answers. Lines are written in the order of the prompts, with a summary after the last. A file that has some of
/// them already is continued.
/// </summary>
/// <param name="inconsistent">What a pair counts as on which the judge's two orders disagree.</param>
internal sealed class Comparison(IReadOnlyList<IReadOnlyList<Turn>> prompts, string job, InconsistentPairs inconsistent, string output)
{
    // Enough to fill a host's batches, few enough that little is asked twice where the process is killed.
    private const int Window = 32;

    /// <summary>The same job as the first release named it.</summary>
    public string? FirstReleaseJob { get; init; }

    /// <summary>Whether graders judge. They get whole texts, and other judges what follows the thoughts.</summary>
    public bool IsGraded { get; init; }

    /// <summary>Whether a verdict may cost money.</summary>
    public bool IsPaidFor { get; init; }

    /// <summary>What the output file holds already, without its summary. A last line cut short is cut off.</summary>
    /// <exception cref="UserError">The file belongs to another comparison, or is damaged.</exception>
    public IReadOnlyList<ComparedPrompt> ReadDone()
    {
        var done = ResultLines.Read(output, ComparedPrompt.Beginning, Check, ComparisonResult.Beginning).ToList();
        if (done.Exists(line => line.Job != job))
        {
            // The first release always took the mean of both orders. Its lines hold each order, so the rule asked for can decide them.
            done = [.. done.Select(line => ComparedPrompt.Of(line.Index, job, prompts[line.Index], new([], line.AnswerA, line.TokensA),
                new([], line.AnswerB, line.TokensB), line.Judgment.Under(inconsistent)))];
            AtomicFolder.WriteFile(output, string.Concat(done.Select(line => line.ToJson() + "\n")));
        }
        return done;
    }

    /// <summary>Judges what is left, and hands each result on once it is in the file.</summary>
    /// <param name="done">How many are in the file.</param>
    /// <exception cref="UserError">The file cannot be written, or the judge failed.</exception>
    public Task Judge(IPairJudge judge, IReadOnlyList<GivenAnswer> a, IReadOnlyList<GivenAnswer> b, int done,
        Action<ComparedPrompt> finished, CancellationToken cancellation)
    {
        var judging = new ResumableJob<ComparedPrompt>(output, line => line.ToJson(), (index, reason) =>
            $"prompt {index} was not judged: {reason}\nthe {index} before it are in {output}; run the same command to continue")
        {
            AtOnce = Window,
            IsOrdered = true,
            Paid = !IsPaidFor ? null : new(output,
                index => JsonSerializer.Serialize(new { job, Prompt = prompts[index], A = a[index].Answer, B = b[index].Answer }),
                line => line.ToJson(), ComparedPrompt.FromJson),
        };
        return judging.Run(Enumerable.Range(done, prompts.Count - done), Compare, finished, cancellation);

        async Task<ComparedPrompt> Compare(int index, CancellationToken stop)
        {
            var judgment = await judge.Judge(prompts[index], Shown(a[index]), Shown(b[index]), stop);
            var line = ComparedPrompt.Of(index, job, prompts[index], a[index], b[index], judgment.Under(inconsistent));
            return line with { GradeOfBoth = IsGraded ? judgment.GradeOfBoth : null };
        }
    }

    /// <summary>Puts the summary behind the last line.</summary>
    public void Write(ComparisonResult result) => File.AppendAllText(output, result.ToJson() + "\n");

    private string Shown(GivenAnswer given) => IsGraded ? given.Answer : ThoughtMarks.SplitAny(given.Answer).Answer;

    private ComparedPrompt Check(int index, string line)
    {
        ComparedPrompt result;
        try
        {
            result = ComparedPrompt.FromJson(line);
        }
        catch (JsonException e)
        {
            throw new UserError($"{output}:{index + 1}: not a result of 'compare': {e.Message} Name another file with --out");
        }
        if (result.Job != job && result.Job != FirstReleaseJob)
            throw new UserError($"{output}:{index + 1}: made with other models or answers, or with another judge, template, sampling, "
                + $"number of samples, seed or rule for inconsistent pairs{(IsGraded ? ", or the grader was edited" : "")}; "
                + "name another file with --out");
        if (index >= prompts.Count || result.Index != index || !result.Prompt.SequenceEqual(PromptTurn.Of(prompts[index])))
            throw new UserError($"{output}:{index + 1}: belongs to other prompts than those compared; name another file with --out");
        return result;
    }
}
