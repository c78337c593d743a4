using SelfJudge.Modeling.Files;
using SelfJudge.Modeling.Tensors;

namespace SelfJudge.Modeling.Checkpoints;

/// <summary>A memory-mapped safetensors file whose tensors are read on demand.</summary>
public sealed class SafeTensorsReader : IDisposable
{
    private readonly MappedFile _file;

    /// <exception cref="InvalidDataException">As <see cref="SafeTensors.ReadHeader"/>.</exception>
    public SafeTensorsReader(string path)
    {
        Path = path;
        (Tensors, Metadata) = SafeTensors.ReadHeader(path);
        _file = new MappedFile(path);
    }

    public string Path { get; }
    public IReadOnlyDictionary<string, TensorEntry> Tensors { get; }
    public IReadOnlyDictionary<string, string> Metadata { get; }

    /// <summary>Reads elements of a floating-point tensor as float32, from index <paramref name="first"/> on, directly from the memory map.
    /// The values are not validated and may include NaNs.</summary>
    /// <exception cref="InvalidDataException">The tensor is missing, or is not F32, F16 or BF16.</exception>
    public void ReadFloats(string name, long first, Span<float> target)
    {
        Progress.Advance();
        var entry = Find(name);
        if (first < 0 || first > entry.Elements - target.Length)
            throw new ArgumentOutOfRangeException(nameof(first),
                $"tensor {name} has {entry.Elements} elements; asked for are {target.Length} from {first} on");
        var size = StoredTensor.SizeOf(entry.DType)
            ?? throw new InvalidDataException($"{Path}: tensor {entry.Name} is of type {entry.DType}; supported are F32, F16 and BF16");
        StoredTensor.Widen(entry.DType, Bytes(entry, size * first, checked(size * target.Length)), target);
    }

    /// <summary>A whole tensor as float32.</summary>
    /// <exception cref="InvalidDataException">As <see cref="ReadFloats(string, long, Span{float})"/>.</exception>
    public float[] ReadFloats(string name)
    {
        var values = new float[Find(name).Elements];
        ReadFloats(name, 0, values);
        return values;
    }

    public void Dispose() => _file.Dispose();

    internal ReadOnlySpan<byte> Bytes(TensorEntry entry, long first, int count) => _file.Bytes(entry.Start + first, count);

    private TensorEntry Find(string name) =>
        Tensors.TryGetValue(name, out var found) ? found : throw new InvalidDataException($"{Path}: no tensor named {name}");
}
