using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Providers;
using Orleans.Storage;
using SelfJudge.Abstractions;
using SelfJudge.Answering.Models;
using SelfJudge.Grains.Runs;
using SelfJudge.Grains.Training;
using SelfJudge.Hosting.Clustering;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Hosting.Tests.Stores;

/// <summary>Two silos that share their states but not their directory, as after a store has lost its entries.</summary>
public sealed class RefusedWriterTests : IAsyncDisposable
{
    private const string Recipe =
        "{data: {world_pairs: 20}, stages: [{name: SFT, method: sft, steps: 1, policy_examples: 2, learning_rate: 1}]}";

    private readonly StoreOfSilo _store = new();

    public ValueTask DisposeAsync() => _store.DisposeAsync();

    [SlowTheory, InlineData("redis"), InlineData("postgres"), InlineData("sqlite")]
    public async Task A_refused_activation_never_writes_again_and_a_lost_reply_is_no_refusal(string kind)
    {
        await _store.Start(kind);
        var shared = StoreOfSilo.StorageOf(await _store.Silo());
        WatchedStorage ofWinner = new(shared), ofLoser = new(shared);
        IGrainFactory winner = await Silo("winner", ofWinner), loser = await Silo("loser", ofLoser);

        var plan = BatchPlan.Of(new BatchModel("m",
            new SubmittedModel("m", [new("m", null, null, null, "plain")], [], new()), 1));
        var batch = new BatchRequest(new("file", "prompts", "", default, 1, 1, 1), "", plan.ToJson());
        await Race(grains => grains.GetGrain<IBatchGrain>("b"), g => g.GetStatus(), g => g.Start(batch), g =>
            g.Cancel());
        var run = new RunRequest(Recipe, _store.Folder["run"]);
        await Race(grains => grains.GetGrain<IRunGrain>("r"), g => g.GetStatus(), g => g.Start(run), g => g.Cancel());

        async Task Race<T>(Func<IGrainFactory, T> find, Func<T, Task> activate, Func<T, Task> start, Func<T,
            Task> cancel)
        {
            await activate(find(loser));
            ofWinner.LosesNextReply = true;
            await start(find(winner));
            Assert.False(ofWinner.LosesNextReply);

            // The cancellation queues a second write behind the one that is refused.
            ofLoser.Refused = new(TaskCreationOptions.RunContinuationsAsynchronously);
            var starting = start(find(loser));
            var owner = await ofLoser.Refused.Task.WaitAsync(TimeSpan.FromMinutes(1));
            await cancel(find(loser)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await Assert.ThrowsAsync<InconsistentStateException>(() => starting);
            Assert.DoesNotContain(owner, ofLoser.Writers);
        }
    }

    private async Task<IGrainFactory> Silo(string cluster, IGrainStorage storage) =>
        (await _store.Silo(cluster, silo => silo.Services.AddSingleton(new RunGrainOptions { GoesOnByItself = true })
            .AddKeyedSingleton(ProviderConstants.DEFAULT_STORAGE_PROVIDER_NAME, storage)))
            .GetRequiredService<IGrainFactory>();

    private sealed class WatchedStorage(IGrainStorage storage) : IGrainStorage, ILifecycleParticipant<ISiloLifecycle>
    {
        public bool LosesNextReply { get; set; }

        public TaskCompletionSource<string> Refused { get; set; } = new();

        public ConcurrentQueue<string> Writers { get; } = new();

        // Orleans' ADO.NET provider expects this of the storage that has its name.
        public void Participate(ISiloLifecycle lifecycle)
        {
        }

        public Task ReadStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
            storage.ReadStateAsync(stateName, grainId, grainState);

        public Task ClearStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
            storage.ClearStateAsync(stateName, grainId, grainState);

        public async Task WriteStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState)
        {
            var known = grainState.ETag;
            var owner = (grainState.State as IOwnedState)?.Owner;
            try
            {
                await storage.WriteStateAsync(stateName, grainId, grainState);
            }
            catch (InconsistentStateException) when (owner is not null)
            {
                Refused.TrySetResult(owner);
                throw;
            }
            Writers.Enqueue(owner ?? "");
            if (owner is null || !LosesNextReply)
                return;
            LosesNextReply = false;
            grainState.ETag = known;
            throw new StoreException("the reply was lost");
        }
    }
}
