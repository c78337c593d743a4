namespace SelfJudge.Grains.Training;

/// <summary>The state that outlives a trainer's activation: the count of its openings.</summary>
[GenerateSerializer, Alias("sj.TrainerState")]
public sealed class TrainerState : IOwnedState
{
    internal const string Name = "trainer";

    [Id(0)]
    public long Epoch { get; set; }
    [Id(1)]
    public string Owner { get; set; } = "";
}
