using Orleans.Storage;
using SelfJudge.Grains.Training;

namespace SelfJudge.Hosting.Tests;

/// <summary>What every storage of grains has to do: a trainer's epoch, by which there is one writer, stands and falls with it.</summary>
internal static class GrainStates
{
    private static readonly GrainId Grain = GrainId.Create("run", "7");

    /// <summary>Asserts that a state goes through writing, reading and clearing, and that of two writers the later is refused.</summary>
    public static async Task AssertKept(IGrainStorage storage)
    {
        var mine = new GrainState<TrainerState>(At(1));
        await storage.WriteStateAsync("run", Grain, mine);
        var theirs = new GrainState<TrainerState>();
        await storage.ReadStateAsync("run", Grain, theirs);
        Assert.Equal((1L, true, mine.ETag), (theirs.State!.Epoch, theirs.RecordExists, theirs.ETag));

        mine.State = At(2);
        await storage.WriteStateAsync("run", Grain, mine);
        theirs.State = At(3);
        await Assert.ThrowsAsync<InconsistentStateException>(() => storage.WriteStateAsync("run", Grain, theirs));
        await Assert.ThrowsAsync<InconsistentStateException>(() =>
            storage.WriteStateAsync("run", Grain, new GrainState<TrainerState>(At(4))));
        await Assert.ThrowsAsync<InconsistentStateException>(() => storage.ClearStateAsync("run", Grain, theirs));
        await storage.ReadStateAsync("run", Grain, theirs);
        Assert.Equal(2, theirs.State!.Epoch);

        await storage.ClearStateAsync("run", Grain, theirs);
        await storage.ReadStateAsync("run", Grain, mine);
        Assert.False(mine.RecordExists);
        mine.State = At(5);
        await storage.WriteStateAsync("run", Grain, mine);
        await storage.ReadStateAsync("run", Grain, theirs);
        Assert.Equal(5, theirs.State!.Epoch);

        // Orleans' providers differ on clearing a state that was not read. None may report success and leave it.
        var refusal = await Record.ExceptionAsync(() =>
            storage.ClearStateAsync("run", Grain, new GrainState<TrainerState>(At(6))));
        await storage.ReadStateAsync("run", Grain, theirs);
        Assert.Equal(refusal is InconsistentStateException, theirs.RecordExists);
    }

    private static TrainerState At(long epoch) => new() { Epoch = epoch };
}
