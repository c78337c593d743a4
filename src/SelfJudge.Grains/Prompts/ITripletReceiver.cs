using SelfJudge.Abstractions;

namespace SelfJudge.Grains.Prompts;

/// <summary>A run's trainer, for batches that are too large for the triplet stream. Its key is the run's id.</summary>
[Alias("sj.ITripletReceiver")]
public interface ITripletReceiver : IGrainWithStringKey
{
    /// <summary>Takes a batch as if the stream had brought it.</summary>
    [Alias("Receive")]
    Task Receive(TripletBatch batch);
}
