using System.Text;
using System.Text.Json.Nodes;
using SelfJudge.Modeling.Files;

namespace SelfJudge.Modeling.Checkpoints;

/// <summary>A tensor of a GGUF file.</summary>
/// <param name="Shape">The contiguous dimension last, as in safetensors.</param>
/// <param name="Start">Its first byte in the file.</param>
internal sealed record GgufEntry(long[] Shape, GgmlType Type, long Start);

/// <summary>The keys and the list of tensors with which a GGUF file begins.</summary>
internal sealed record GgufHeader(JsonObject Keys, IReadOnlyDictionary<string, GgufEntry> Tensors)
{
    private const int ArrayCode = 9, MostItems = 1 << 22, LongestText = 1 << 26, LongestDimension = 1 << 24;

    public string Architecture => Keys.Text("general.architecture") ?? throw new InvalidDataException("general.architecture is missing");

    /// <exception cref="InvalidDataException">The file is damaged, or has what is not supported; the message names it.</exception>
    public static GgufHeader Read(string path) => Naming(path, () =>
    {
        using var reader = new BinaryReader(new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.Read, 1 << 16));
        if (reader.ReadBytes(4).AsSpan().SequenceEqual("GGUF"u8))
            return Read(reader);
        FileKind.Check(path);
        throw new InvalidDataException("it is not a GGUF file");
    });

    /// <summary>Puts the file's name before what is found wrong with it.</summary>
    public static T Naming<T>(string path, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception e) when (e is InvalidDataException or EndOfStreamException)
        {
            throw new InvalidDataException($"{path}: {(e is EndOfStreamException ? "the file ends too early; get it again" : e.Message)}",
                e);
        }
    }

    private static GgufHeader Read(BinaryReader reader)
    {
        if (reader.ReadUInt32() is var version and not (2 or 3))
            throw new InvalidDataException($"it has version {version} of GGUF; supported are 2 and 3, little-endian");
        var (tensorCount, keys) = (Count(reader, MostItems), new JsonObject());
        for (var left = Count(reader, MostItems); left > 0; left--)
            keys[Text(reader)] = reader.ReadInt32() is var code && code == ArrayCode ? Items(reader) : Value(reader, code);
        if (keys.Value<long>("split.count") > 1)
            throw new InvalidDataException("it is one part of a split model: join the parts with llama-gguf-split --merge");
        var listed = new Dictionary<string, GgufEntry>(StringComparer.Ordinal);
        for (var i = 0; i < tensorCount; i++)
            if (Text(reader) is var name && !listed.TryAdd(name, Entry(reader, name)))
                throw new InvalidDataException($"it has two tensors named {name}");
        var alignment = keys.Value<long>("general.alignment") ?? 32;
        if (alignment is < 1 or > MostItems)
            throw new InvalidDataException($"general.alignment is {alignment}");
        var data = (reader.BaseStream.Position + alignment - 1) / alignment * alignment;
        if (listed.Values.Any(t => t.Start < 0 || t.Start + t.Shape.Aggregate(1.0, (a, b) => a * b) / t.Type.BlockElements
            * t.Type.BlockBytes > reader.BaseStream.Length - data))
            throw new EndOfStreamException();
        return new GgufHeader(keys, listed.ToDictionary(t => t.Key, t => t.Value with { Start = data + t.Value.Start }));
    }

    private static GgufEntry Entry(BinaryReader reader, string name)
    {
        var shape = reader.ReadInt32() is var rank and >= 1 and <= 4 ? new long[rank]
            : throw new InvalidDataException($"tensor {name} has no valid shape");
        for (var i = shape.Length - 1; i >= 0; i--)
            shape[i] = Count(reader, LongestDimension);
        var code = reader.ReadInt32();
        return !GgmlType.Supported.TryGetValue(code, out var type)
            ? throw new InvalidDataException($"tensor {name} has ggml's type {GgmlType.NameOf(code)}; supported are "
                + $"{string.Join(", ", GgmlType.Supported.Values.Select(t => t.Name))}: take a file such as Q4_K_M or Q8_0")
            : shape.Contains(0) || shape[^1] % type.BlockElements != 0
            ? throw new InvalidDataException($"the rows of tensor {name} are not whole blocks of {type.Name}")
            : new GgufEntry(shape, type, reader.ReadInt64());
    }

    private static JsonArray Items(BinaryReader reader)
    {
        var code = reader.ReadInt32();
        return [.. Enumerable.Range(0, Count(reader, MostItems)).Select(_ => Value(reader, code)).ToList()];
    }

    // Numbers become what a JSON file would give, so that they can be read as any type that holds them.
    private static JsonNode Value(BinaryReader reader, int code) => code switch
    {
        0 => Number(reader.ReadByte()),
        1 => Number(reader.ReadSByte()),
        2 => Number(reader.ReadUInt16()),
        3 => Number(reader.ReadInt16()),
        4 => Number(reader.ReadUInt32()),
        5 => Number(reader.ReadInt32()),
        6 => Number(reader.ReadSingle()),
        7 => (JsonNode)reader.ReadBoolean(),
        8 => (JsonNode)Text(reader),
        10 => Number(reader.ReadUInt64()),
        11 => Number(reader.ReadInt64()),
        12 => Number(reader.ReadDouble()),
        _ => throw new InvalidDataException($"a key has a value of the unknown type {code}"),
    };

    private static JsonNode Number<T>(T value)
        where T : System.Numerics.INumber<T> => T.IsFinite(value) ? JsonNode.Parse(FormattableString.Invariant($"{value}"))! : $"{value}";

    private static string Text(BinaryReader reader) => Encoding.UTF8.GetString(reader.ReadBytes(Count(reader, LongestText)));

    private static int Count(BinaryReader reader, int most) => reader.ReadUInt64() is var count && count <= (ulong)most ? (int)count
        : throw new InvalidDataException($"it is damaged: byte {reader.BaseStream.Position - sizeof(long)} counts {count} things");
}
