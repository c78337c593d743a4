namespace SelfJudge.Preferences.Randomness;

/// <summary>An endless ordering of items that visits each one once per epoch. It is thread-safe.</summary>
/// <param name="reshuffles">Whether each epoch is shuffled anew; otherwise all epochs repeat the first one's order.</param>
public sealed class EpochOrder(int count, ulong seed, bool reshuffles = true)
{
    private Tuple<long, int[]>? _latest; // a reference, so that other threads see a whole one

    /// <summary>The item at position n, from 0.</summary>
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
