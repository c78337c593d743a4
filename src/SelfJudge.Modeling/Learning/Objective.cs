namespace SelfJudge.Modeling.Learning;

/// <summary>
/// The loss that a step minimises, together with its training data. It defines the models it needs, a batch's gradient and the reported
/// metrics; the trainer runs the passes and the updates. Derive from it to define a custom objective, which
/// <see cref="Hosting.IPolicyTraining.StepAsync"/> accepts like a built-in one.
/// </summary>
public abstract record Objective
{
    /// <summary>The number of packed tokens in each item. An item's tokens pass through the model together.</summary>
    public abstract IReadOnlyList<int> Lengths { get; }

    /// <summary>The length of every sequence in tokens. An item is one sequence, or the two sequences of a pair.</summary>
    public virtual IEnumerable<int> Sequences => Lengths;

    /// <summary>Whether it compares with a reference model.</summary>
    public virtual bool NeedsReference => false;

    /// <summary>The scalar head that it reads.</summary>
    public virtual ScalarHead Head => ScalarHead.None;

    /// <summary>Runs the step using the trainer's passes. It runs on the device thread and must not wait for other work.</summary>
    public abstract StepReport Step(IPasses passes);
}

/// <summary>The passes of a step. The trainer divides items among workers and packed batches, by their tokens.</summary>
public interface IPasses
{
    /// <summary>Runs one pass over every item, without gradients.</summary>
    /// <param name="lengths">Tokens of each item.</param>
    /// <param name="read">Processes a batch of items, given their indices. Called on several threads.</param>
    void Read(IReadOnlyList<int> lengths, Action<int[], BatchPass> read);

    /// <summary>Makes one update with the sum of the gradients of all batches.</summary>
    /// <param name="lengths">Tokens of each item.</param>
    /// <param name="pass">Processes a batch of items, given their indices. Called on several threads.</param>
    /// <param name="loss">Returns the loss; called after all batches. If the loss is not finite, the update is not made.</param>
    /// <returns>The gradient's norm before clipping.</returns>
    double Update(IReadOnlyList<int> lengths, Action<int[], BatchPass> pass, Func<double> loss);

    /// <summary>Makes one update with a precomputed gradient in the format of <see cref="ShardGradient.Parts"/>.</summary>
    /// <returns>The gradient's norm before clipping.</returns>
    double Update(IReadOnlyList<byte[]> gradient, double loss);
}
