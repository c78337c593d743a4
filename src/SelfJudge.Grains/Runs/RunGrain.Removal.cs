using Microsoft.Extensions.DependencyInjection;
using Orleans.Core.Internal;
using Orleans.Providers;
using Orleans.Storage;
using SelfJudge.Grains.Training;

namespace SelfJudge.Grains.Runs;

/// <summary>A run's grain, told that the run is being deleted. Its key is the run's id.</summary>
[Alias("sj.IRunRemovalGrain")]
internal interface IRunRemovalGrain : IGrainWithStringKey
{
    /// <summary>Removes what the store has of the run. Returns false, and removes nothing, while it runs.</summary>
    [Alias("Forget")]
    Task<bool> Forget();
}

public sealed partial class RunGrain : IRunRemovalGrain
{
    private const ConfigureAwaitOptions WhateverHappens =
        ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext;

    async Task<bool> IRunRemovalGrain.Forget()
    {
        options.MakeRoom();
        await _recording.ConfigureAwait(WhateverHappens);
        writer.ThrowIfRefused(GrainContext);
        if (_execution is { IsOver: false } || IsWaiting)
            return false;
        // Later calls wait for the next activation.
        DeactivateOnIdle();
        // Elsewhere, only the trainer's count tells the next run in this folder from this one.
        if (writer.OutlivesSilos)
            await ForgetTrainer();
        await state.ReadStateAsync();
        if (state.RecordExists)
            await state.ClearStateAsync();
        return true;
    }

    // Not by the trainer itself, which cannot be activated without a model host.
    private async Task ForgetTrainer()
    {
        var trainer = GrainFactory.GetGrain<ITrainerGrain>(this.GetPrimaryKeyString());
        var storage = services.GetRequiredKeyedService<IGrainStorage>(ProviderConstants.DEFAULT_STORAGE_PROVIDER_NAME);
        var stored = new GrainState<TrainerState>(new());
        await storage.ReadStateAsync(TrainerState.Name, trainer.GetGrainId(), stored);
        if (!stored.RecordExists)
            return;
        await storage.ClearStateAsync(TrainerState.Name, trainer.GetGrainId(), stored);
        // An activation that stays has only to repeat its next write.
        await Deactivate().WaitAsync(AnswerLimit, time).ConfigureAwait(WhateverHappens);

        async Task Deactivate()
        {
            if (await GrainFactory.GetGrain<IManagementGrain>(0).GetActivationAddress(trainer) is not null)
                await trainer.AsReference<IGrainManagementExtension>().DeactivateOnIdle();
        }
    }
}
