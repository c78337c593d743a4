using SelfJudge.Modeling.Hosting;

namespace SelfJudge.Runs.Stages;

/// <summary>Measures each step's time, and what the model host did in it.</summary>
internal sealed class StepMeter(IModelHost host)
{
    private HostTotals? _earlier; // when the previous step began
    private long _began = host.Time.GetTimestamp();

    /// <summary>The host's totals when the step began.</summary>
    public HostTotals Before { get; private set; } = host.Status.Totals;

    public TimeSpan Elapsed => host.Time.GetElapsedTime(_began);

    /// <summary>Keeps the time and work so far out of the step.</summary>
    public void Restart() => (_earlier, Before, _began) = (null, host.Status.Totals, host.Time.GetTimestamp());

    /// <summary>Ends a step and begins the next.</summary>
    public (double Seconds, long Tokens, List<KeyValuePair<string, double>> Figures) EndStep(bool hasSamples)
    {
        var after = host.Status.Totals;
        var seconds = Elapsed.TotalSeconds;
        var tokens = StepFigures.Tokens(Before, after);
        var figures = StepFigures.Of(Before, after, seconds).ToList();
        if (StepFigures.SamplingSpeed(hasSamples ? _earlier : null, Before, after) is { } speed)
            figures.Insert(0, new("rollout/tokens_per_second", speed));
        (_earlier, Before, _began) = (Before, after, host.Time.GetTimestamp());
        return (seconds, tokens, figures);
    }
}
