using SelfJudge.Modeling.Hosting;
using SelfJudge.Modeling.Learning;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Randomness;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Judging;
using SelfJudge.Runs.Logs;
using SelfJudge.Runs.Models;

namespace SelfJudge.Runs.Stages;

/// <summary>How a stage's model does on held-out pairs.</summary>
internal sealed class HeldOutMeasures(StageContext context, PhaseMeter phase)
{
    private const string Accuracy = "judge/accuracy";

    private IReadOnlyList<double>? _referenceLogProbs;

    public IReadOnlyList<PreferenceExample> Pairs => SampleOf(context.Data.HeldOutPairs);

    private IModelHost Host => context.Host;

    /// <summary>The figures that are logged with a step; none if no pairs are held out.</summary>
    public async Task<IReadOnlyDictionary<string, double>> OfStep()
    {
        if (Pairs is not { Count: > 0 } pairs)
            return new Dictionary<string, double>();
        if (context.Stage.Spec is { TeachesJudging: false, IsPolicy: true })
            return new Dictionary<string, double> { [StageWatch.Score] = await PolicyScore(pairs) };
        var judged = (await AsJudge()).Figures;
        var figures = context.Stage.Spec.TeachesJudging ? new Dictionary<string, double>(judged) : [];
        figures[StageWatch.Score] = judged[Accuracy];
        return figures;
    }

    /// <summary>Measures the model as a judge, or as a reward model if it is one.</summary>
    public async Task<MeasuredJudge> AsJudge()
    {
        if (!context.Stage.Spec.IsPolicy)
            return await JudgeMetrics.MeasureRewards(Host, context.Policy, Pairs, phase);
        JudgeTemplate[] templates = [.. context.Recipe.TemplatesOf(context.Stage).Select(JudgeTemplate.ByName)];
        var judge = await JudgeMetrics.Measure(Host, context.Policy, Pairs, templates, phase);
        var figures = new Dictionary<string, double>(judge.Figures);
        foreach (var (name, value) in await JudgeMetrics.MeasureByPrinciple(Host, context.Policy,
            principle => SampleOf(context.Data.HeldOutPairsFor(principle)), templates, phase))
            figures[name] = value;
        return judge with { Figures = figures };
    }

    // Supervised: log-probability per token of the chosen answers. Else: how often DPO's implicit reward prefers the chosen answer.
    private async Task<double> PolicyScore(IReadOnlyList<PreferenceExample> pairs)
    {
        var responses = JudgeMetrics.Responses(Host.EncoderOf(context.Policy), pairs);
        if (context.Stage.Spec.Data == StepData.Examples)
        {
            List<ResponseSequence> chosen = [.. responses.Where((_, i) => i % 2 == 0)];
            return (await LogProbs(context.Policy, chosen)).Sum() / chosen.Sum(r => r.Response.Length);
        }
        _referenceLogProbs ??= await LogProbs(context.InitialModel, responses);
        return (await LogProbs(context.Policy, responses)).Zip(_referenceLogProbs, (policy, reference) => policy - reference).Chunk(2)
            .Average(rewards => (rewards[0].CompareTo(rewards[1]) + 1) / 2.0);
    }

    private Task<IReadOnlyList<double>> LogProbs(string model, List<ResponseSequence> responses) =>
        phase.InBatches<ResponseSequence, double>("scoring held-out answers", responses,
            async batch => await HostCalls.WithBackOff(Host.Time, () => Host.LogProbsAsync(model, batch, default), default));

    private IReadOnlyList<PreferenceExample> SampleOf(IReadOnlyList<PreferenceExample> pairs) =>
        HeldOutSample.Of(pairs, context.Recipe.JudgedPairs ?? int.MaxValue, Seeds.Derive(context.Recipe.Seed, "held-out pairs"));
}
