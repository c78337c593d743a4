using System.Text.Json;
using SelfJudge.Answering;
using SelfJudge.Answering.Answers;
using SelfJudge.Answering.Models;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Evaluation.Comparisons;

/// <summary>Answers where there are none yet, then judgments; what an earlier process left in the files is not made again.</summary>
internal sealed class ComparisonJob : IDisposable
{
    private readonly IReadOnlyList<ComparedPolicy> _sides;
    private readonly NamedJudge _judge;
    private readonly InconsistentPairs _inconsistent;
    private readonly IReadOnlyList<IReadOnlyList<Turn>> _prompts;
    private readonly IProgressView _progress;
    private readonly string _output;
    private readonly IReadOnlyList<Submission?> _submissions;
    private readonly Comparison _comparison;
    private IPairJudge? _opened;

    public ComparisonJob(IReadOnlyList<ComparedPolicy> sides, IReadOnlyList<SamplingOptions?> sampling, IReadOnlyList<MatchPrior> priors,
        NamedJudge judge, InconsistentPairs inconsistent, IReadOnlyList<IReadOnlyList<Turn>> prompts, int samples, ulong seed,
        string output, IProgressView progress)
    {
        _sides = sides;
        _inconsistent = inconsistent;
        _prompts = prompts;
        _output = output;
        _progress = progress;
        _submissions = [.. sides.Zip(sampling, (s, o) => (s.Model, o))
            .Select((s, i) => s.Model is null ? null
            : new Submission(prompts, s.Model, s.o!, samples, seed, priors[i], AnswersOf(output, "ab"[i])))];
        var answers = sides.Select(s => s.Model is null ? s.AnswersTo(prompts).Select(x => x.Answer) : []).ToList();
        string JobOf(SubmittedModel? judging) => Answerer.HashOf(JsonSerializer.Serialize(
            new
            {
                A = sides[0].Name,
                B = sides[1].Name,
                judge.Name,
                Models = !judge.Source.IsModel ? null
                    : judge.Source.Models.Select(c => ModelIds.InJob(c.Id, judging?.HasEarlierJob == true)),
                Templates = judge.Templates.Select(Answerer.ContentOf),
                Inconsistent = $"{inconsistent}",
                Answers = answers,
                Jobs = _submissions.Select(s => s?.Job)
            }) + judge.Graders?.GradersText + judging?.ProbeText());
        _judge = judge.Model is null ? judge : judge with { Model = BegunJob.ModelOf(output, judge.Model, JobOf) };
        var earlier = Answerer.HashOf(JsonSerializer.Serialize(new
        {
            A = sides[0].Name,
            B = sides[1].Name,
            judge.Name,
            judge.Templates,
            Answers = answers,
            Jobs = _submissions.Select(s => s?.FirstReleaseJob),
        }));
        _comparison = new Comparison(prompts, JobOf(_judge.Model), inconsistent, output)
        {
            FirstReleaseJob = earlier,
            IsGraded = judge.Graders is not null,
            IsPaidFor = judge.Graders is not null || judge.Source.Endpoint is not null,
        };
    }

    /// <summary>Each model's answers are kept beside the output, as 'submit' writes them.</summary>
    public static string AnswersOf(string output, char side) =>
        $"{Path.Combine(Path.GetDirectoryName(output)!, Path.GetFileNameWithoutExtension(output))}.{side}.jsonl";

    /// <summary>Returns what it came to; null where it was cancelled.</summary>
    public async Task<ComparisonResult?> Run(Func<Task<IGrainFactory>> grains, CancellationToken cancellation)
    {
        var lines = _comparison.ReadDone().ToList();
        if (lines.Count > 0)
            _progress.Say($"{_output} holds {lines.Count} of {_prompts.Count} results already");
        if (lines.Count < _prompts.Count)
        {
            var done = _submissions.Select(s => s?.ReadDone().ToList()).ToList();
            try
            {
                _opened = await _judge.Open(grains);
                if (done.Any(d => d is not null && d.Count < _prompts.Count))
                    await Try(cancellation);
                var answers = new List<IReadOnlyList<GivenAnswer>>();
                foreach (var (i, side) in _sides.Index())
                    answers.Add(side.Model is null ? side.AnswersTo(_prompts) : await Answer(i, done[i]!, grains, cancellation));
                var progress = _progress.Count("pairs judged", lines.Count, _prompts.Count);
                await _comparison.Judge(_opened, answers[0], answers[1], lines.Count, line =>
                {
                    lines.Add(line);
                    progress(lines.Count);
                }, cancellation);
            }
            catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
            {
                _progress.Say(
                    $"stopped: {lines.Count} of {_prompts.Count} results are in {_output}; run the same command to continue");
                return null;
            }
        }
        var result = ComparisonResult.Of(_sides[0].Name, _sides[1].Name, _judge.Name, _judge.Templates,
            _judge.NoteOn(_sides[0], _sides[1]), _inconsistent, lines);
        if (_judge.Graders is not null)
            result = result with { Scores = ScoreGain.Of("A", [.. lines.SelectMany(GradesOf)]) };
        _comparison.Write(result);
        var unfinished = lines.SelectMany(l => new[] { l.AnswerA, l.AnswerB }).Count(a => a != "" && ThoughtMarks.SplitAny(a).Answer == "");
        if (ThoughtMarks.Unfinished(unfinished, 2 * lines.Count) is { } note)
            _progress.Say(note);
        foreach (var (reason, count) in lines.Where(l => l.Winner is null).CountBy(l => ChatJudge.ReasonOf(l.Unreadable)))
            _progress.Say($"no verdict on {count} pairs: {(_judge.Graders is null ? reason : "an answer got no score")}");
        return result;
    }

    public void Dispose() => (_opened as IDisposable)?.Dispose();

    private static IEnumerable<Grade[]> GradesOf(ComparedPrompt line) =>
        line.GradeOfBoth is { } both ? [[new([both]), new([both])]]
        : line.Judgments.Select(judged =>
            new Grade[] { new([judged.GradeFirst!.Value]), new([judged.GradeSecond!.Value]) });

    // A judge that cannot judge is to be heard of before anything is sampled.
    private async Task Try(CancellationToken cancellation)
    {
        try
        {
            await _opened!.Judge(_prompts[0], "yes .", "no .", cancellation);
        }
        catch (ArgumentException e)
        {
            throw new UserError(e.Message);
        }
    }

    private async Task<IReadOnlyList<GivenAnswer>> Answer(int side, List<PromptResult> done, Func<Task<IGrainFactory>> grains,
        CancellationToken cancellation)
    {
        if (done.Count < _prompts.Count)
        {
            _progress.Say($"{_prompts.Count - done.Count} prompts to {"AB"[side]}, {_sides[side].Name}");
            var progress = _progress.Count("prompts", done.Count, _prompts.Count);
            await _submissions[side]!.Run(await grains(), done.Count, result =>
            {
                done.Add(result);
                progress(done.Count);
            }, cancellation);
        }
        return [.. done.Select((r, i) =>
            new GivenAnswer(_prompts[i], ThoughtMarks.Marked(r.Answer, r.Response), r.Completions[r.Winner].Tokens))];
    }
}
