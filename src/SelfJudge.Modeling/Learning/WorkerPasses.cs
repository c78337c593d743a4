using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Kernels.Cpu;
using SelfJudge.Modeling.Tensors;
using SelfJudge.Modeling.Workers;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Learning;

/// <summary>
/// The passes of batches through a policy and its reference. Each worker passes its share forward and backward into a gradient buffer of
/// its own; the buffers are added in a fixed order, so that the result depends on the batch and the number of workers, never on timing.
/// With <see cref="OptimizerOptions.SharePasses"/> they are one team instead, which has one share and one buffer. With
/// <see cref="OptimizerOptions.Devices"/> each share has a GPU, a thread and a <see cref="DeviceReplica"/> of its own.
/// </summary>
internal sealed class WorkerPasses : IDisposable
{
    // Stretches of flat buffers begin at whole cache lines.
    private const long StretchUnit = 16;

    // A team's buffers have as many stretches for any number of workers.
    private const int TeamStretches = 64;

    private readonly DecoderModel _policy;
    private readonly DecoderModel? _reference;
    private readonly WorkerPool _workers;
    private readonly OptimizerOptions _options;
    private readonly List<GradientBuffer> _gradients = []; // by share
    private readonly List<DeviceReplica> _replicas = []; // of the shares after the first
    private readonly WorkerPool? _deviceThreads;
    private readonly KernelTeam? _team;

    /// <param name="reference">What objectives compare with; null where none needs it.</param>
    public WorkerPasses(DecoderModel policy, DecoderModel? reference, WorkerPool workers, OptimizerOptions options)
    {
        _policy = policy;
        _reference = reference;
        _workers = workers;
        _options = options;
        _team = options.SharePasses && !policy.Kernels.AreForGpu ? new KernelTeam(workers.Count, workers.Run) : null;
        try
        {
            foreach (var device in policy.Kernels.AreForGpu ? Ops.DevicesFrom(policy.Trained.Flat.device, options.Devices)[1..] : [])
                _replicas.Add(new DeviceReplica(policy, reference, device));
            _deviceThreads = _replicas.Count > 0 ? new WorkerPool(1 + _replicas.Count) : null;
            for (var share = 0; share < (_team is null ? (_deviceThreads ?? workers).Count : 1); share++)
                _gradients.Add(new GradientBuffer(ReplicaOf(share)?.Policy ?? policy));
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    /// <summary>Where <see cref="Sum"/> leaves the gradient of all workers.</summary>
    public FlatBuffer Gradient => _gradients[0].Buffer;

    /// <summary>Into how many stretches the flat buffers are divided.</summary>
    public int Stretches => _team is null ? _workers.Count : TeamStretches;

    /// <summary>Divides items among workers and packed batches, by their tokens.</summary>
    /// <param name="takesGradients">Whether each worker's gradient is computed, from 0 on.</param>
    public void ForEachBatch(IReadOnlyList<int> lengths, bool takesGradients, Action<int[], BatchPass> body)
    {
        var shares = WorkShares.Balance(lengths, _gradients.Count);
        if (_team is null)
            (_deviceThreads ?? _workers).Run(Pass);
        else
            _team.Run(() => Pass(0));

        void Pass(int worker)
        {
            var gradient = takesGradients ? _gradients[worker] : null;
            gradient?.Clear();
            var replica = ReplicaOf(worker);
            replica?.Refresh();
            var (policy, reference) = replica is null ? (_policy, _reference) : (replica.Policy, replica.Reference);
            foreach (var batch in WorkShares.Batches(shares[worker], i => lengths[i], _options.MaxTokensPerBatch))
            {
                using var scope = Ops.Scope();
                body(batch, new BatchPass(policy, reference, gradient, _options.GradientCheckpointing)
                {
                    SharesPrefixes = _options.SharePrefixes,
                    RecomputesLogits = _options.RecomputeLogits,
                });
            }
        }
    }

    /// <summary>Adds the gradients of all workers, in their order.</summary>
    public void Sum() => ForEachStretch((_, _, stretch) =>
    {
        var sum = stretch(Gradient);
        foreach (var other in _gradients.Skip(1))
            if (_replicas.Count == 0)
                Ops.AddInto(sum, stretch(other.Buffer));
            else
                AddFromOtherDevice(sum, stretch(other.Buffer));
    });

    /// <summary>Gives each stretch of the flat buffers to one worker.</summary>
    public void ForEachStretch(Action<int, (long Start, long Length), Func<FlatBuffer, Tensor>> body) => _workers.Run(worker =>
    {
        for (var index = worker; index < Stretches; index += _workers.Count)
        {
            using var scope = Ops.Scope();
            var (start, length) = Stretch(index);
            if (length > 0)
                body(index, (start, length), buffer => buffer.Flat.narrow(0, start, length));
        }
    });

    public void Dispose()
    {
        _deviceThreads?.Dispose();
        foreach (var held in _gradients.Concat<IDisposable>(_replicas))
            held.Dispose();
    }

    private DeviceReplica? ReplicaOf(int share) => _replicas.ElementAtOrDefault(share - 1);

    // A block at a time, because a whole second gradient may not fit.
    private static void AddFromOtherDevice(Tensor sum, Tensor other)
    {
        foreach (var (start, length) in Ops.Blocks(sum.NumberOfElements))
        {
            using var scope = Ops.Scope();
            var block = Ops.Empty(sum.device, sum.dtype, length);
            Ops.CopyInto(block, other.narrow(0, start, length));
            Ops.AddInto(sum.narrow(0, start, length), block);
        }
    }

    private (long Start, long Length) Stretch(int index)
    {
        long size = Gradient.Layout.Size, each = (size / Stretches + StretchUnit - 1) / StretchUnit * StretchUnit;
        var start = Math.Min(size, index * each);
        return (start, index == Stretches - 1 ? size - start : Math.Min(each, size - start));
    }
}
