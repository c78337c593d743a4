using SelfJudge.Modeling.Kernels;

namespace SelfJudge.Modeling.Checkpoints;

/// <summary>A tensor of a safetensors file, as bytes.</summary>
internal sealed record RawTensor(SafeTensorsReader File, TensorEntry Entry)
{
    public ReadOnlySpan<byte> Bytes(long first, int count) => File.Bytes(Entry, first, count);

    public void ReadFloats(long first, Span<float> target) => File.ReadFloats(Entry.Name, first, target);

    public float FloatAt(long index)
    {
        float value = 0;
        ReadFloats(index, new Span<float>(ref value));
        return value;
    }

    public StoredTensor AsFloats() => new(File.Path, Entry.Shape, ReadFloats)
    {
        Type = Entry.DType,
        Problem = StoredTensor.SizeOf(Entry.DType) is null ? $"is of type {Entry.DType}; supported are F32, F16, BF16" : null,
    };
}

/// <summary>The tensors that together hold the quantized matrix of one module.</summary>
/// <param name="tensors">Those of the checkpoint. Parts are removed from it as they are taken.</param>
internal sealed class QuantizedParts(string file, string module, Dictionary<string, RawTensor> tensors)
{
    /// <summary>The type of a part that may have any floating-point type.</summary>
    public const string Floats = "F32, F16 or BF16";

    // Each format has one part that no other has.
    private static readonly (string Suffix, Func<QuantizedParts, QuantizedRows> Open)[] Formats =
    [
        (".weight.absmax", BitsAndBytes.FourBits), (".SCB", BitsAndBytes.EightBits), (".qweight", Awq.Open),
    ];

    /// <summary>Removes the parts of quantized matrices from a checkpoint's tensors, and returns these matrices by name.</summary>
    /// <exception cref="InvalidDataException">A part is missing or does not fit the others.</exception>
    public static Dictionary<string, StoredTensor> Assemble(Dictionary<string, RawTensor> tensors)
    {
        var matrices = new Dictionary<string, StoredTensor>(StringComparer.Ordinal);
        foreach (var (name, part) in tensors.Where(t => t.Key.EndsWith(Float8.Suffix, StringComparison.Ordinal)).ToList())
            matrices[$"{name[..^Float8.Suffix.Length]}.weight"] = Float8.Open(new(part.File.Path, name[..^Float8.Suffix.Length], tensors));
        foreach (var (suffix, open) in Formats)
            foreach (var (name, part) in tensors.Where(tensor => tensor.Key.EndsWith(suffix, StringComparison.Ordinal)).ToList())
            {
                var parts = new QuantizedParts(part.File.Path, name[..^suffix.Length], tensors);
                var rows = open(parts);
                matrices[$"{name[..^suffix.Length]}.weight"] =
                    rows.GroupSize > 0 && rows.GroupSize % QuantizedRows.SmallestGroup == 0 && rows.Columns % rows.GroupSize == 0
                    ? new StoredTensor(part.File.Path, rows)
                    : throw parts.Damaged($"it has groups of {rows.GroupSize} weights in rows of {rows.Columns}; supported are multiples "
                        + $"of "
                        + $"{QuantizedRows.SmallestGroup} that divide a row");
            }
        return matrices;
    }

    public string File => file;

    public bool Has(string part) => tensors.ContainsKey($"{module}.{part}");

    /// <param name="elements">How many it must have; null for any number.</param>
    public RawTensor Take(string part, string type, long? elements = null) =>
        !tensors.Remove($"{module}.{part}", out var tensor) ? throw Damaged($"its tensor {part} is missing")
        : type == Floats ? StoredTensor.SizeOf(tensor.Entry.DType) is null ? throw Wrong(tensor, part, type) : Sized(tensor, part, elements)
        : tensor.Entry.DType != type ? throw Wrong(tensor, part, type) : Sized(tensor, part, elements);

    /// <summary>A part of so many bytes, whatever type it claims.</summary>
    public RawTensor TakeBytes(string part, long count)
    {
        if (!tensors.Remove($"{module}.{part}", out var tensor))
            throw Damaged($"its tensor {part} is missing");
        return tensor.Entry.Length == count ? tensor : throw Damaged($"its tensor {part} has {tensor.Entry.Length} bytes, not {count}");
    }

    /// <summary>The shape of a part that is a matrix.</summary>
    public (int Rows, int Columns) ShapeOf(RawTensor part) => part.Entry.Shape is [> 0 and <= ConfigValues.MaxDimension and var rows,
        > 0 and <= ConfigValues.MaxDimension and var columns] ? ((int)rows, (int)columns)
            : throw Damaged($"{part.Entry.Name} is no matrix");

    public InvalidDataException Damaged(string why) => new($"{file}: the quantized matrix {module} cannot be read: {why}");

    private InvalidDataException Wrong(RawTensor tensor, string part, string type) =>
        Damaged($"its tensor {part} is of type {tensor.Entry.DType}, not {type}");

    private RawTensor Sized(RawTensor tensor, string part, long? elements) => tensor.Entry.Elements == (elements ?? tensor.Entry.Elements)
        ? tensor : throw Damaged($"its tensor {part} has {tensor.Entry.Elements} elements, not {elements}");
}
