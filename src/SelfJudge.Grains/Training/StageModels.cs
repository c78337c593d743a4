using SelfJudge.Abstractions;
using SelfJudge.Runs.Models;

namespace SelfJudge.Grains.Training;

/// <summary>A model of a run, and the files of its folder; null where it has none.</summary>
[GenerateSerializer, Immutable, Alias("sj.OfferedModel")]
public sealed record OfferedModel([property: Id(0)] ModelReference Model, [property: Id(1)] ModelFiles? Files);

/// <summary>The models of a stage except the one in training. Each list is in loading order.</summary>
/// <param name="Initial">The last is the model that the stage started from.</param>
/// <param name="Feedback">The id of the judge or reward model.</param>
/// <param name="Judge">If the judge is a model, it is the last.</param>
[GenerateSerializer, Immutable, Alias("sj.StageModels")]
public sealed record StageModels([property: Id(0)] IReadOnlyList<OfferedModel> Initial, [property: Id(1)] string Feedback,
    [property: Id(2)] IReadOnlyList<OfferedModel> Judge);

/// <summary>The serialized form of the files of a model's folder.</summary>
[GenerateSerializer, Immutable, Alias("sj.ModelFiles")]
public record struct ModelFilesSurrogate([property: Id(0)] IReadOnlyDictionary<string, string> Hashes, [property: Id(1)] long Bytes);

/// <summary>Converts <see cref="ModelFiles"/> to the serialized form and back.</summary>
[RegisterConverter]
public sealed class ModelFilesConverter : IConverter<ModelFiles, ModelFilesSurrogate>
{
    public ModelFiles ConvertFromSurrogate(in ModelFilesSurrogate surrogate) => new(surrogate.Hashes, surrogate.Bytes);

    public ModelFilesSurrogate ConvertToSurrogate(in ModelFiles value) => new(value.Hashes, value.Bytes);
}
