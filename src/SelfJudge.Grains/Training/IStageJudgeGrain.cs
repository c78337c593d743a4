using SelfJudge.Abstractions;

namespace SelfJudge.Grains.Training;

/// <summary>A run's trainer, asked about the judge of its open stage. Its key is the run's id.</summary>
[Alias("sj.IStageJudgeGrain")]
internal interface IStageJudgeGrain : IGrainWithStringKey
{
    /// <summary>How the next step's prompts are to ask it.</summary>
    [Alias("GetScoring")]
    Task<Scoring> GetScoring(long epoch);

    /// <summary>Whether a step must wait until the probe has learned more of a person's labels.</summary>
    [Alias("AwaitsLabels")]
    Task<bool> AwaitsLabels(int step, long epoch);
}
