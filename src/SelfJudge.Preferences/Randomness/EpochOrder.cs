namespace SelfJudge.Preferences.Randomness;

/// <summary>An endless way through some items: each of them once an epoch. Any thread may ask.</summary>
/// <param name="reshuffles">Whether every epoch has an order of its own; else all have the first one's.</param>
public sealed class EpochOrder(int count, ulong seed, bool reshuffles = true)
{
    private Tuple<long, int[]>? _latest; // a reference, so that other threads see a whole one

    /// <summary>The item at the n-th place, from 0.</summary>
    public int this[long n]
    {
        get
        {
            var (epoch, order) = (reshuffles ? n / count : 0, _latest);
            if (order?.Item1 != epoch)
                _latest = order = Tuple.Create(epoch, CounterRandom.Permutation(count, epoch == 0 ? seed : Seeds.Derive(seed, epoch)));
            return order.Item2[n % count];
        }
    }
}
