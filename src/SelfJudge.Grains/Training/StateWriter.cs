using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using Orleans.Storage;

namespace SelfJudge.Grains.Training;

/// <summary>Grain state that records which activation wrote it last.</summary>
public interface IOwnedState
{
    string Owner { get; set; }
}

/// <summary>
/// Writes the state of grains on which runs depend. In a cluster that outlives its silos, it waits while the store is unavailable. A run
/// keeps its progress in its folder meanwhile.
/// </summary>
public sealed partial class StateWriter(bool waits, TimeProvider time, ILogger<StateWriter> logger)
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private readonly ConditionalWeakTable<IGrainContext, InconsistentStateException> _refused = [];

    internal bool OutlivesSilos => waits;

    /// <summary>Writes the state as it is when the write succeeds.</summary>
    /// <exception cref="InconsistentStateException">Another activation has written since, and takes this one's place.</exception>
    public Task Write<T>(IPersistentState<T> state, IGrainContext writer)
        where T : IOwnedState => WriteWhile(() => true, state, writer);

    /// <summary>The same, but it gives up once the state is no longer wanted.</summary>
    internal async Task WriteWhile<T>(Func<bool> isWanted, IPersistentState<T> state, IGrainContext writer)
        where T : IOwnedState
    {
        ThrowIfRefused(writer);
        state.State.Owner = $"{writer.ActivationId}";
        var isSaid = false;
        for (InconsistentStateException? refusal = null; ;)
        {
            try
            {
                if (refusal is null || await IsOurs(state))
                {
                    await state.WriteStateAsync();
                    return;
                }
            }
            catch (OrleansException e) when (waits && (isWanted() || e is InconsistentStateException)
                && !writer.Deactivated.IsCompleted)
            {
                if (!isSaid)
                    LogUnwritten(writer.GrainId);
                isSaid = true;
                refusal = e as InconsistentStateException ?? refusal;
                await Task.Delay(Pause, time);
                continue;
            }
            // Reading has given it the winner's version, with which the store would take its next write.
            _refused.TryAdd(writer, refusal);
            writer.Deactivate(new(DeactivationReasonCode.ApplicationRequested, "another activation has the state"));
            throw refusal;
        }
    }

    /// <exception cref="InconsistentStateException">Another activation has taken this one's place.</exception>
    internal void ThrowIfRefused(IGrainContext writer)
    {
        if (_refused.TryGetValue(writer, out var refusal))
            throw new InconsistentStateException(refusal.Message);
    }

    // A frozen store may have written the state without confirming it, and then refuses the next write.
    // So does a store that has lost the last writes, or the whole state.
    private static async Task<bool> IsOurs<T>(IPersistentState<T> state)
        where T : IOwnedState
    {
        var wanted = state.State;
        await state.ReadStateAsync();
        var owner = state.State.Owner;
        state.State = wanted;
        return !state.RecordExists || owner == wanted.Owner;
    }

    // The storage provider has logged the reason.
    [LoggerMessage(Level = LogLevel.Warning, Message = "the state of {Grain} could not be written, and is written again and again")]
    private partial void LogUnwritten(GrainId grain);
}
