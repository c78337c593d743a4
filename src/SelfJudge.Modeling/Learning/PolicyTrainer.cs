using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Kernels;
using SelfJudge.Modeling.Kernels.Cpu;
using SelfJudge.Modeling.Tensors;
using SelfJudge.Modeling.Workers;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Learning;

/// <summary>Optimizer steps on one model: on its adapter if it has one, else on its base weights. Runs on the device thread.</summary>
public sealed class PolicyTrainer : IDisposable
{
    private const string Remedy = "lower the learning rate, or look for damaged weights or data";

    private readonly DecoderModel _policy;
    private readonly bool _hasReference;
    private readonly OptimizerOptions _options;
    private readonly IReadOnlyList<(long Start, long Length)> _decayRanges;
    private readonly WorkerPool? _hostThreads;

    /// <param name="reference">The reference model; null if no objective needs one.</param>
    public PolicyTrainer(DecoderModel policy, DecoderModel? reference, WorkerPool workers, OptimizerOptions options)
    {
        var isMixed = options.MixedPrecision && policy.Kernels.AreForGpu;
        if (policy.Adapter is null && (policy.Weights.IsNarrow && !isMixed || policy.Weights.IsQuantized))
            throw new ArgumentException("weights held in fewer bits than float32 cannot be trained: "
                + "steps are smaller than their rounding");
        _policy = policy;
        _hasReference = reference is not null;
        _options = options;
        Gradients = new WorkerPasses(policy, reference, workers, options);
        _hostThreads = Offloads(policy, options) ? new WorkerPool(Environment.ProcessorCount) : null;
        Trained = _hostThreads is not null ? new(policy.Trained.Layout, Ops.Cpu)
            : IsNarrow(policy) ? new(policy.Trained.Layout, policy.Trained.Flat.device) : policy.Trained;
        if (HasMasters)
            Trained.CopyFrom(policy.Trained);
        Mean = Trained.NewLike();
        Variance = Trained.NewLike();
        _decayRanges = Trained.Layout.DecayRanges();
    }

    /// <summary>The workers that compute gradients.</summary>
    internal WorkerPasses Gradients { get; }

    /// <summary>The parameters that steps change: the policy's own, or the float32 master weights that those are copied from.</summary>
    public FlatBuffer Trained { get; }

    /// <summary>Adam's first moment.</summary>
    public FlatBuffer Mean { get; }

    /// <summary>Adam's second moment.</summary>
    public FlatBuffer Variance { get; }

    /// <summary>Updates made so far, which Adam's bias correction counts.</summary>
    public long Steps { get; set; }

    private bool HasMasters => Trained != _policy.Trained;

    /// <summary>What training takes on the policy's device beside the policy: a gradient, moments and master weights.</summary>
    internal static long BytesOnDevice(DecoderModel policy, OptimizerOptions options) =>
        sizeof(float) * policy.Trained.Layout.Size * (Offloads(policy, options) ? 1 : IsNarrow(policy) ? 4 : 3);

    /// <summary>Gives the policy what <see cref="Trained"/> holds now.</summary>
    internal void Publish()
    {
        if (HasMasters)
            _policy.Trained.CopyFrom(Trained);
    }

    /// <summary>One step on an objective, which makes one or more updates.</summary>
    /// <exception cref="InvalidOperationException">The objective needs a reference or a scalar head, and there is none.</exception>
    /// <exception cref="ArithmeticException">A loss, gradient or rate is not finite; that update was not made.</exception>
    public StepReport Step(Objective objective, double learningRate)
    {
        if (objective.NeedsReference && !_hasReference)
            throw new InvalidOperationException("the objective compares with a reference model, and the training was opened without one");
        if (objective.Head != ScalarHead.None && _policy.Score is null)
            throw new InvalidOperationException("the objective reads a scalar head, and the model has none");
        return objective.Step(new Passes(this, learningRate));
    }

    public void Dispose()
    {
        Gradients.Dispose();
        Mean.Dispose();
        Variance.Dispose();
        _hostThreads?.Dispose();
        if (HasMasters)
            Trained.Dispose();
    }

    private static bool IsNarrow(DecoderModel policy) => policy is { Adapter: null, Weights.IsNarrow: true };

    private static bool Offloads(DecoderModel policy, OptimizerOptions options) =>
        options.Offload && policy is { Adapter: null, Kernels.AreForGpu: true };

    // Whatever is not finite would be in the weights for good: it is found before they change.
    private double Apply(double loss, double learningRate)
    {
        if (!float.IsFinite((float)learningRate))
            throw new ArithmeticException($"the learning rate of step {Steps + 1} is {learningRate}, which is no number to train with");
        var squares = new double[Gradients.Stretches];
        Gradients.ForEachStretch((index, _, stretch) => squares[index] = _policy.Kernels.SumOfSquares(stretch(Gradients.Gradient)));
        var norm = Math.Sqrt(squares.Sum());
        if (!double.IsFinite(norm))
            throw new ArithmeticException($"the gradient of step {Steps + 1} is not finite: {Remedy}");
        if (!double.IsFinite(loss))
            throw new ArithmeticException($"the loss of step {Steps + 1} is {loss}: {Remedy}, "
                + "or a setting of the loss that is no number");
        var scale = _options.ClipNorm > 0 && norm > _options.ClipNorm ? _options.ClipNorm / norm : 1;
        var beta1 = (float)_options.Beta1;
        var beta2 = (float)_options.Beta2;
        var epsilon = (float)_options.Epsilon;
        var decay = (float)_options.WeightDecay;
        var step = new AdamWStep(++Steps, (float)learningRate, beta1, beta2, epsilon, decay, (float)scale, _decayRanges);
        if (_hostThreads is not null)
            UpdateOnHost(_hostThreads, step);
        else
            Gradients.ForEachStretch((_, at, stretch) => _policy.Kernels.AdamW(stretch(Trained), stretch(Gradients.Gradient), stretch(Mean),
                stretch(Variance), step.Within(at.Start, at.Length)));
        Publish();
        return norm;
    }

    private void UpdateOnHost(WorkerPool threads, AdamWStep step) => threads.Run(thread =>
    {
        foreach (var (start, length) in Ops.Blocks(Trained.Layout.Size).Where((_, block) => block % threads.Count == thread))
        {
            using var scope = Ops.Scope();
            Tensor Block(FlatBuffer buffer) => buffer.Flat.narrow(0, start, length);
            CpuKernels.Instance.AdamW(Block(Trained), Ops.ToHost(Block(Gradients.Gradient)), Block(Mean), Block(Variance),
                step.Within(start, length));
        }
    });

    private sealed class Passes(PolicyTrainer trainer, double learningRate) : IPasses
    {
        public void Read(IReadOnlyList<int> lengths, Action<int[], BatchPass> read) =>
            trainer.Gradients.ForEachBatch(lengths, takesGradients: false, read);

        public double Update(IReadOnlyList<int> lengths, Action<int[], BatchPass> pass, Func<double> loss)
        {
            trainer.Gradients.ForEachBatch(lengths, takesGradients: true, pass);
            trainer.Gradients.Sum();
            return trainer.Apply(loss(), learningRate);
        }

        public double Update(IReadOnlyList<byte[]> gradient, double loss)
        {
            trainer.Gradients.Gradient.CopyFrom(gradient);
            return trainer.Apply(loss, learningRate);
        }
    }
}
