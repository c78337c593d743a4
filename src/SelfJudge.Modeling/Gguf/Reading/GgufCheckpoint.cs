using System.Numerics.Tensors;
using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Files;

namespace SelfJudge.Modeling.Checkpoints;

/// <summary>The tensors of a GGUF file under their Hugging Face names. This undoes what <see cref="GgufTensors"/> does.</summary>
internal sealed class GgufCheckpoint(string path, MappedFile file, DecoderConfig config)
{
    /// <exception cref="InvalidDataException">The file is damaged, or belongs to another model than the configuration.</exception>
    public static CheckpointTensors Open(string path, DecoderConfig config)
    {
        var header = GgufHeader.Read(path);
        var file = new MappedFile(path);
        try
        {
            return new CheckpointTensors(path, GgufHeader.Naming(path, () => new GgufCheckpoint(path, file, config).Tensors(header)),
                [file]);
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    /// <summary>The elements of a vector; null where the file has none of that name.</summary>
    public static float[]? Vector(string path, GgufHeader header, string name)
    {
        if (header.Tensors.GetValueOrDefault(name) is not { Shape: [var length] } entry)
            return null;
        using var file = new MappedFile(path);
        var values = new float[length];
        entry.Type.Tensor(path, entry.Shape, _ => file.Bytes(entry.Start, (int)entry.Type.BytesOf(length))).Read(0, values);
        return values;
    }

    private Dictionary<string, StoredTensor> Tensors(GgufHeader header)
    {
        var family = GgufFamily.Of(config);
        if (header.Architecture != family.Name)
            throw new InvalidDataException($"it holds a {header.Architecture}, but config.json is of a {config.Architecture.ModelType}");
        var (tensors, unused) = (new Dictionary<string, StoredTensor>(StringComparer.Ordinal), header.Tensors.Keys.ToHashSet());
        foreach (var named in ParameterLayout.Of(config).Parameters.GroupBy(p => GgufTensors.NameOf(p.Name, config.Architecture)))
        {
            var entry = unused.Remove(named.Key) ? header.Tensors[named.Key]
                : throw new InvalidDataException($"the tensor {named.Key} is missing");
            long[] shape = [.. GgufTensors.IsStacked(named.Key) ? [named.Count()] : Array.Empty<long>(), .. named.First().Shape];
            if (!entry.Shape.SequenceEqual(shape))
                throw new InvalidDataException($"tensor {named.Key} has the shape [{string.Join(", ", entry.Shape)}], the configuration "
                    + $"asks for [{string.Join(", ", shape)}]");
            foreach (var (expert, parameter) in named.Index())
                tensors[parameter.Name] = Tensor(named.Key, entry, parameter.Shape, expert, family);
        }
        foreach (var (name, values) in GgufTensors.RopeVectors(config))
            if (!unused.Remove(name) || Vector(path, header, name) is not { } stored || stored.Length != values.Length
                || stored.Zip(values).Any(pair => !(Math.Abs(pair.First / pair.Second - 1) < 1e-4)))
                throw new InvalidDataException($"its {name} is not what the configuration's rope scaling gives: put the file into a folder "
                    + "with the model's own config.json and tokenizer");
        if (config.TieWordEmbeddings)
            unused.Remove(GgufTensors.Head);
        return unused.Count == 0 ? tensors
            : throw new InvalidDataException($"tensor {unused.Min()} is not supported; ignoring it would give wrong results");
    }

    private StoredTensor Tensor(string name, GgufEntry entry, long[] shape, int expert, GgufFamily family)
    {
        var (rowBytes, headDim) = ((int)entry.Type.BytesOf(shape[^1]), config.HeadDim);
        long Place(long row) => GgufTensors.IsInterleaved(name, family)
            ? row / headDim * headDim + row % (headDim / 2) * 2 + row % headDim / (headDim / 2) : row;
        if (shape.Length == 2)
            return entry.Type.Tensor(path, shape, row => file.Bytes(entry.Start + (expert * shape[0] + Place(row)) * rowBytes, rowBytes));
        var stored = new float[shape[0]];
        entry.Type.Tensor(path, shape, _ => file.Bytes(entry.Start, rowBytes)).Read(0, stored);
        if (GgufTensors.HasOneAdded(name, config))
            TensorPrimitives.Subtract(stored, 1, stored);
        return new StoredTensor(path, shape, (first, target) =>
        {
            for (var i = 0; i < target.Length; i++)
                target[i] = stored[Place(first + i)];
        });
    }
}
