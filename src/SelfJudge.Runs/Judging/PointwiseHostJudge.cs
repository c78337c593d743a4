using SelfJudge.Modeling.Hosting;
using SelfJudge.Modeling.Tokenizers;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Models;

namespace SelfJudge.Runs.Judging;

/// <summary>A model on a model host as a pointwise judge. It reads each completion once, whatever the number of templates.</summary>
internal sealed class PointwiseHostJudge(IModelHost host, string model, IReadOnlyList<JudgeTemplate> templates) : PointwiseJudge
{
    private PromptEncoder Encoder => field ??= host.EncoderOf(model);

    private List<EncodedQuestion> Questions => field ??= [.. templates.Select(t => GradePrompts.Question(Encoder, t))];

    public override Task<IReadOnlyList<Grade>> Grade(Candidates candidates, Cohort? cohort, CancellationToken cancellation) =>
        Read([.. candidates.Texts.Select((text, i) => AsSampled(candidates.Ids, i) ?? AsText(candidates.Prompt, text))], cohort,
            cancellation);

    /// <summary>The verdicts on comparisons of any prompts, as one request.</summary>
    public async Task<IReadOnlyList<Verdict>> Verdicts(IReadOnlyList<PairToJudge> comparisons, Cohort? cohort,
        CancellationToken cancellation)
    {
        var grades = await Read([.. comparisons.SelectMany(c => new[] { AsText(c.Prompt, c.First), AsText(c.Prompt, c.Second) })], cohort,
            cancellation);
        return [.. comparisons.Zip(grades.Chunk(2), (c, two) => c.First == c.Second ? Verdict.Identical : two[0].Against(two[1]))];
    }

    private List<GradePrompt> AsText(IReadOnlyList<Turn> prompt, string text) =>
        Questions.ConvertAll(question => GradePrompts.Of(Encoder, question, prompt, text));

    // Null if the sample would have to be cut. Its text is graded then, and the trainer reads its log-probability itself.
    private List<GradePrompt>? AsSampled(SampledIds? ids, int completion)
    {
        if (ids is null)
            return null;
        List<GradePrompt> prompts =
            [.. Questions.Select(q => GradePrompts.OfSampled(Encoder, q, ids.Prompt, ids.Completions[completion])).OfType<GradePrompt>()];
        return prompts.Count < Questions.Count ? null : [prompts[0], .. prompts.Skip(1).Select(p => p with { Scored = default })];
    }

    private async Task<IReadOnlyList<Grade>> Read(List<List<GradePrompt>> completions, Cohort? cohort, CancellationToken cancellation)
    {
        List<GradePrompt> prompts = [.. completions.SelectMany(c => c)];
        var readings = await HostCalls.WithBackOff(host.Time, () => host.GradeAsync(model, prompts, cohort, cancellation), cancellation);
        List<string?> principles = [.. templates.Select(t => t.Principle)];
        return [.. completions.Zip(readings.Chunk(templates.Count), (asked, own) => new Grade([.. own.Select(r => r.Grade)])
        {
            Principles = principles,
            LogProb = asked[0].Scored.Equals(default) ? null : own[0].LogProb,
        })];
    }
}
