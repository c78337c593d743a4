using SelfJudge.Modeling.Hosting;
using SelfJudge.Modeling.Tokenizers;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Models;

namespace SelfJudge.Runs.Judging;

/// <summary>Two responses to one prompt.</summary>
internal readonly record struct PairToJudge(IReadOnlyList<Turn> Prompt, string First, string Second);

/// <summary>A model on a model host as a judge, in the form of its templates.</summary>
internal static class HostJudge
{
    /// <exception cref="ArgumentException">The templates are of different forms.</exception>
    public static IJudge Of(IModelHost host, string model, IReadOnlyList<JudgeTemplate> templates) =>
        ArePointwise(templates) ? new PointwiseHostJudge(host, model, templates) : new InBothOrders(host, model, templates);

    /// <summary>
    /// Judges comparisons of any prompts by every template, as one request. Identical responses get the verdict on identical responses.
    /// </summary>
    public static async Task<IReadOnlyList<Verdict>> Verdicts(IModelHost host, string model, IReadOnlyList<PairToJudge> comparisons,
        IReadOnlyList<JudgeTemplate> templates, Cohort? cohort, CancellationToken cancellation)
    {
        if (ArePointwise(templates))
            return await new PointwiseHostJudge(host, model, templates).Verdicts(comparisons, cohort, cancellation);
        var encoder = host.EncoderOf(model);
        var prompts = new List<EncodedJudgePrompt>();
        foreach (var (prompt, first, second) in comparisons.Where(c => c.First != c.Second))
            foreach (var template in templates)
            {
                prompts.Add(encoder.EncodeJudge(template, template.Context(prompt), first, second));
                prompts.Add(encoder.EncodeJudge(template, template.Context(prompt), second, first));
            }
        // A cohort counts its members, so send the request even if nothing is left to judge.
        var probabilities = prompts.Count == 0 && cohort is null ? []
            : await HostCalls.WithBackOff(host.Time, () => host.JudgeAsync(model, prompts, cohort, cancellation), cancellation);
        var judged = new Queue<Verdict>(probabilities.Chunk(2 * templates.Count).Select(chunk =>
            Verdict.Of([.. templates.Select((t, i) => new TemplateJudgment(t.Principle, chunk[2 * i], chunk[2 * i + 1]))])));
        return [.. comparisons.Select(c => c.First == c.Second ? Verdict.Identical : judged.Dequeue())];
    }

    private static bool ArePointwise(IReadOnlyList<JudgeTemplate> templates) => templates.DistinctBy(t => t.Form).Count() > 1
        ? throw new ArgumentException($"the judge templates {string.Join(", ", templates.Select(t => t.Name))} vote together, and so "
            + "must be all pairwise or all pointwise")
        : templates is [{ Form: JudgeForm.Pointwise }, ..];

    private sealed class InBothOrders(IModelHost host, string model, IReadOnlyList<JudgeTemplate> templates) : IJudge
    {
        public async Task<Judgments> Compare(Candidates candidates, IReadOnlyList<(int First, int Second)> pairs, Cohort? cohort,
            CancellationToken cancellation)
        {
            var comparisons = pairs.Select(p => new PairToJudge(candidates.Prompt, candidates.Texts[p.First], candidates.Texts[p.Second]));
            var verdicts = await Verdicts(host, model, [.. comparisons], templates, cohort, cancellation);
            return new Judgments([.. verdicts.Select(verdict => new PairJudgment(verdict))]);
        }
    }
}
