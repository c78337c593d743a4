namespace SelfJudge.Modeling.Checkpoints;

/// <summary>The matrices of a model that a CPU keeps quantized.</summary>
/// <param name="Bytes">Their size in memory.</param>
public sealed record QuantizedSize(IReadOnlySet<string> Names, long Parameters, long Bytes);
