namespace SelfJudge.Runs.Stages;

/// <summary>
/// The state of a trainer. Either no stage is open, or one is open under an epoch. One step at a time waits for triplets, is then begun,
/// and is made when the stage has counted it. Calls to a trainer interleave at every await. This record decides what a call may do and
/// whether it should keep waiting, and knows nothing of tasks, triplets or time.
/// </summary>
internal sealed record LearnerState
{
    private LearnerState()
    {
    }

    /// <summary>No stage is open.</summary>
    public static LearnerState Closed { get; } = new();

    /// <summary>The epoch of the open stage; null if none is open.</summary>
    public long? Epoch { get; private init; }

    /// <summary>The step that waits for triplets, and its number of prompts; null if no step waits.</summary>
    public (int Step, int Prompts)? Awaited { get; private init; }

    /// <summary>The last step whose triplets were handed to the device; 0 before the first.</summary>
    public int Begun { get; private init; }

    private long DuplicatesCounted { get; init; }

    /// <summary>Opens a stage.</summary>
    /// <exception cref="InvalidOperationException">A stage is already open.</exception>
    public LearnerState Open(long epoch) => Epoch is { } open
        ? throw new InvalidOperationException($"epoch {epoch} cannot open a stage before that of epoch {open} is left")
        : Closed with { Epoch = epoch };

    /// <summary>Leaves the stage, which ends all waiting. The step that was begun stays known until another stage is opened.</summary>
    public LearnerState Leave() => Closed with { Begun = Begun };

    /// <summary>Lets a step wait for the triplets of its prompts.</summary>
    /// <param name="made">Steps that the stage has made.</param>
    /// <exception cref="InvalidOperationException">It is not the step's turn, or it was asked for already.</exception>
    public LearnerState Await(int step, int prompts, int made)
    {
        if (step != made + 1)
            throw new InvalidOperationException($"step {step} was asked for, but the stage is at step {made}");
        if (Awaited?.Step == step || Begun == step)
            throw new InvalidOperationException($"step {step} was asked for twice");
        return this with { Awaited = (step, prompts) };
    }

    /// <summary>Whether a call that began to wait under an epoch has to keep waiting.</summary>
    /// <param name="handedOver">Prompts of the step whose triplets are here.</param>
    public bool HasToWait(long epoch, int handedOver) => Epoch == epoch && Awaited is { } awaited && handedOver < awaited.Prompts;

    /// <summary>Whether a step now has the triplets of all prompts that it waits for.</summary>
    public bool IsComplete(int step, int handedOver) => Awaited is { } awaited && awaited.Step == step && handedOver >= awaited.Prompts;

    /// <summary>Hands the waiting step to the device.</summary>
    /// <exception cref="InvalidOperationException">No step is waiting.</exception>
    public LearnerState Begin() => Awaited is { } awaited
        ? this with { Awaited = null, Begun = awaited.Step }
        : throw new InvalidOperationException("no step waits for its triplets");

    /// <summary>Ends the wait of a call that began under an epoch, so that its step may be requested again.</summary>
    public LearnerState GiveUp(long epoch) => Epoch == epoch ? this with { Awaited = null } : this;

    /// <summary>Counts duplicates that have come since they were last counted.</summary>
    /// <param name="dropped">The duplicates dropped so far in this opening of the stage.</param>
    public (LearnerState Next, long New) Count(long dropped) => (this with { DuplicatesCounted = dropped }, dropped - DuplicatesCounted);

    /// <summary>
    /// Whether a batch is acknowledged on arrival: either no step will use it, or its step is already on disk and an earlier
    /// acknowledgement was lost. A batch that is kept is acknowledged when its step is durable.
    /// </summary>
    /// <param name="made">Steps that the stage has made.</param>
    /// <param name="isDurable">Whether all of them are finished.</param>
    public static bool IsAnsweredAtOnce(Arrival arrival, int step, int made, bool isDurable) =>
        arrival == Arrival.OtherStage || arrival == Arrival.Duplicate && step <= made && isDurable;
}
