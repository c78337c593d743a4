using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Kernels;
using SelfJudge.Modeling.Workers;

namespace SelfJudge.Modeling.Learning;

/// <summary>Optimizer steps on one model: on its adapter if it has one, else on its base weights. Runs on the device thread.</summary>
public sealed class PolicyTrainer : IDisposable
{
    private const string Remedy = "lower the learning rate, or look for damaged weights or data";

    private readonly DecoderModel _policy;
    private readonly bool _hasReference;
    private readonly OptimizerOptions _options;
    private readonly IReadOnlyList<(long Start, long Length)> _decayRanges;

    /// <param name="reference">What objectives compare with; null where none needs it.</param>
    public PolicyTrainer(DecoderModel policy, DecoderModel? reference, WorkerPool workers, OptimizerOptions options)
    {
        if (policy.Adapter is null && (policy.Weights.IsNarrow || policy.Weights.IsQuantized))
            throw new ArgumentException("weights held in fewer bits than float32 cannot be trained: "
                + "steps are smaller than their rounding");
        (_policy, _hasReference, _options) = (policy, reference is not null, options);
        Gradients = new WorkerPasses(policy, reference, workers, options);
        Trained = policy.Adapter?.Buffer ?? policy.Weights.Buffer;
        Mean = Trained.NewLike();
        Variance = Trained.NewLike();
        _decayRanges = Trained.Layout.DecayRanges();
    }

    /// <summary>By which gradients are computed.</summary>
    internal WorkerPasses Gradients { get; }

    /// <summary>The parameters that steps change.</summary>
    public FlatBuffer Trained { get; }

    /// <summary>Adam's first moment.</summary>
    public FlatBuffer Mean { get; }

    /// <summary>Adam's second moment.</summary>
    public FlatBuffer Variance { get; }

    /// <summary>Updates made so far, which Adam's bias correction counts.</summary>
    public long Steps { get; set; }

    /// <summary>One step on an objective: an update, or as many as the objective makes of it.</summary>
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
    }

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
        var (beta1, beta2, epsilon, decay) = ((float)_options.Beta1, (float)_options.Beta2, (float)_options.Epsilon,
            (float)_options.WeightDecay);
        var step = new AdamWStep(++Steps, (float)learningRate, beta1, beta2, epsilon, decay, (float)scale, _decayRanges);
        Gradients.ForEachStretch((_, at, stretch) => _policy.Kernels.AdamW(stretch(Trained), stretch(Gradients.Gradient), stretch(Mean),
            stretch(Variance), step.Within(at.Start, at.Length)));
        return norm;
    }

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
