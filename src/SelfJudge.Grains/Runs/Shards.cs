namespace SelfJudge.Grains.Runs;

/// <summary>Divides prompts, in their order, into parts whose sizes differ by at most one.</summary>
internal readonly record struct Shards(int Count, int Prompts)
{
    public int First(int shard) => (int)((long)Prompts * shard / Count);

    public int SizeOf(int shard) => First(shard + 1) - First(shard);

    /// <summary>The shard of a prompt.</summary>
    public int Of(int prompt) => (int)(((prompt + 1L) * Count - 1) / Prompts);
}
