using Microsoft.Extensions.AI;
using Microsoft.Extensions.AI.Evaluation;
using SelfJudge.Preferences.Judging;

namespace SelfJudge.Answering.Replies;

/// <summary>The answer that <see cref="PairJudgeEvaluator"/> compares a response with.</summary>
public sealed class BaselineAnswer(string text) : EvaluationContext("Baseline answer", text)
{
    public string Text { get; } = text;
}

/// <summary>
/// A pairwise judge as an evaluator of Microsoft.Extensions.AI.Evaluation. It measures how probable the judge finds it that a response is
/// better than the <see cref="BaselineAnswer"/> in the evaluation's context, from 0 to 1.
/// </summary>
public sealed class PairJudgeEvaluator(IPairJudge judge) : IEvaluator
{
    public const string MetricName = "Win probability";

    public IReadOnlyCollection<string> EvaluationMetricNames => [MetricName];

    public async ValueTask<EvaluationResult> EvaluateAsync(IEnumerable<ChatMessage> messages, ChatResponse modelResponse,
        ChatConfiguration? chatConfiguration = null, IEnumerable<EvaluationContext>? additionalContext = null,
        CancellationToken cancellationToken = default)
    {
        var metric = new NumericMetric(MetricName);
        if (additionalContext?.OfType<BaselineAnswer>().FirstOrDefault() is not { } baseline)
            metric.AddDiagnostics(EvaluationDiagnostic.Error($"Pass a {nameof(BaselineAnswer)} as additional context."));
        else if ((await judge.Judge(ChatTurns.Of(messages), modelResponse.Text, baseline.Text, cancellationToken)).Verdict is { } verdict)
        {
            metric.Value = verdict.WinProbability;
            metric.Reason = verdict.OrdersAgree ? "Both orders of presentation agree." : "The two orders of presentation disagree.";
            metric.AddOrUpdateContext(baseline);
        }
        else
            metric.AddDiagnostics(EvaluationDiagnostic.Error("The judge named neither answer."));
        return new EvaluationResult(metric);
    }
}
