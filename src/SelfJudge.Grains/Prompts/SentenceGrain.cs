using System.IO.Hashing;
using System.Text.Json;
using Orleans.Concurrency;
using SelfJudge.Abstractions;
using SelfJudge.Preferences.Faithfulness;

namespace SelfJudge.Grains.Prompts;

/// <summary>Plays the groups of cells whose hashes end in its key.</summary>
[Alias("sj.ISentenceGrain")]
internal interface ISentenceGrain : IGrainWithIntegerKey
{
    /// <param name="content">The hash of all that decides the outcome.</param>
    /// <param name="key">That of the tournament grain, if one is needed.</param>
    [Alias("Play"), ResponseTimeout(LongCalls.Limit)]
    Task<GroupOutcome> Play(UInt128 content, string key, PromptRequest request, CancellationToken cancellation);
}

/// <summary>
/// Plays equal groups once for all rows and silos. It remembers the latest outcomes only. A forgotten group is played
/// again with the same result, so nothing is stored.
/// </summary>
[Reentrant, GrainType("sentence")]
internal sealed class SentenceGrain : Grain, ISentenceGrain
{
    public const int MostKept = 1024;

    private const int Shards = 16;

    private readonly OrderedDictionary<UInt128, Task<GroupOutcome>> _played = [];

    public static Task<GroupOutcome> Ask(IGrainFactory grains, string key, PromptRequest request,
        CancellationToken cancellation)
    {
        var content = XxHash128.HashToUInt128(JsonSerializer.SerializeToUtf8Bytes(new
        {
            request.FrozenAs,
            request.Turns,
            request.Sampling,
            request.Steering,
            request.Prior,
            ((FaithfulnessScore)request.Scoring!.Weights!).Weights,
            Counts = PackedHabits.Of(request.Rewriter!).Hash,
        }));
        return grains.GetGrain<ISentenceGrain>((long)(content % Shards)).Play(content, key, request, cancellation);
    }

    public async Task<GroupOutcome> Play(UInt128 content, string key, PromptRequest request,
        CancellationToken cancellation)
    {
        while (true)
        {
            var isOwn = !_played.Remove(content, out var play) || play.IsFaulted || play.IsCanceled;
            _played[content] = play = isOwn ? GroupPlay.Play(GrainFactory, key, request, cancellation) : play!;
            if (_played.Count > MostKept)
                _played.RemoveAt(0);
            try
            {
                return await play;
            }
            catch (Exception) when (!isOwn && !cancellation.IsCancellationRequested)
            {
                // The first caller has cancelled, or its host has died. This caller has its own.
            }
        }
    }
}
