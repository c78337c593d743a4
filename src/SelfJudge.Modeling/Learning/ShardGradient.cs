using System.Numerics.Tensors;
using System.Runtime.InteropServices;
using SelfJudge.Preferences.Losses;

namespace SelfJudge.Modeling.Learning;

/// <summary>The result of one shard of a step's pairs, computed on any host, or of all shards together.</summary>
/// <param name="LogProbs">The log-probabilities of each pair, which determine the step's loss and metrics.</param>
/// <param name="Parts">The pairs' contribution to the gradient: all parameters in order as float32, split into parts that each fit in a
/// message.</param>
public sealed record ShardGradient(IReadOnlyList<PairLogProbs> LogProbs, IReadOnlyList<byte[]> Parts);

/// <summary>
/// Sums the gradients of a step's shards in shard order, regardless of arrival order, because floating-point sums depend on the order. Only
/// shards that arrive early are buffered.
/// </summary>
public sealed class ShardSum
{
    private readonly Lock _lock = new();
    private readonly Dictionary<int, IReadOnlyList<byte[]>> _early = [];
    private int _added;

    /// <summary>The sum of all shards before the first missing one, in the format of <see cref="ShardGradient.Parts"/>.</summary>
    public IReadOnlyList<byte[]> Total { get; private set; } = [];

    /// <param name="shard">The shard's index, from 0.</param>
    /// <param name="gradient">Its gradient, in the format of <see cref="ShardGradient.Parts"/>.</param>
    public void Add(int shard, IReadOnlyList<byte[]> gradient)
    {
        lock (_lock)
        {
            _early.Add(shard, gradient);
            for (; _early.Remove(_added, out var next); _added++)
                if (_added == 0)
                    Total = [.. next.Select(p => p.ToArray())];
                else
                    foreach (var (sum, part) in Total.Zip(next))
                    {
                        var numbers = MemoryMarshal.Cast<byte, float>(sum.AsSpan());
                        TensorPrimitives.Add(numbers, MemoryMarshal.Cast<byte, float>(part.AsSpan()), numbers);
                    }
        }
    }
}
