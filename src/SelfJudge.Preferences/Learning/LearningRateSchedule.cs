using SelfJudge.Preferences.Settings;

namespace SelfJudge.Preferences.Learning;

/// <summary>The learning rate after warm-up: constant, or a half-cosine decay to zero.</summary>
public enum DecayShape { Constant, Cosine }

/// <summary>Linear warm-up to a peak, then constant or down a half cosine. As in transformers, the cosine begins at the
/// peak and reaches zero after the last step, so every step learns.</summary>
/// <param name="WarmupSteps">Step <c>WarmupSteps</c> is the first at the peak.</param>
/// <param name="TotalSteps">The last step.</param>
public sealed record LearningRateSchedule(double Peak, int WarmupSteps, DecayShape Decay, int TotalSteps)
{
    /// <summary>In the first revision the cosine is one step ahead, and the last step has a rate of 0.</summary>
    public int Revision { get; init; } = Revisions.Latest;

    /// <summary>The learning rate of a step, counted from 1.</summary>
    public double At(int step)
    {
        if (step <= WarmupSteps)
            return Peak * step / Math.Max(1, WarmupSteps);
        if (Decay == DecayShape.Constant)
            return Peak;
        var done = new RevisionRules(Revision).LearnsInLastStep ? step - 1 : step;
        var progress = Math.Min(1, (double)(done - WarmupSteps) / Math.Max(1, TotalSteps - WarmupSteps));
        return Peak * (1 + Math.Cos(Math.PI * progress)) / 2;
    }
}
