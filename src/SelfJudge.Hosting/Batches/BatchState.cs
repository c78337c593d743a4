using SelfJudge.Abstractions;
using SelfJudge.Answering.Answers;
using SelfJudge.Grains.Training;

namespace SelfJudge.Hosting;

[GenerateSerializer, Alias("sj.BatchState")]
internal sealed class BatchState : IOwnedState
{
    [Id(0)]
    public BatchRequest? Request { get; set; }
    [Id(1)]
    public RunState State { get; set; }
    [Id(2)]
    public int Done { get; set; }
    [Id(3)]
    public int Failed { get; set; }
    [Id(4)]
    public DateTimeOffset Created { get; set; }
    [Id(5)]
    public DateTimeOffset? Ended { get; set; }
    [Id(6)]
    public string? Message { get; set; }

    /// <summary>An <see cref="AnswerTally"/> as JSON.</summary>
    [Id(7)]
    public string? Tally { get; set; }
    [Id(8)]
    public string Owner { get; set; } = "";

    /// <summary>Whether it was completed with the seal of <see cref="BatchRecords"/>; earlier versions wrote none.</summary>
    [Id(9)]
    public bool HasSeal { get; set; }
}
