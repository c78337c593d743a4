using System.Numerics.Tensors;
using System.Runtime.InteropServices;
using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Kernels;
using SelfJudge.Modeling.Kernels.Cpu;
using SelfJudge.Modeling.Tensors;

namespace SelfJudge.Modeling.Checkpoints;

/// <summary>
/// The tensors of a checkpoint by their Hugging Face names, memory-mapped. What they are is checked from the headers, before anything is
/// allocated for them.
/// </summary>
/// <param name="origin">The file that lists them.</param>
internal sealed class CheckpointTensors(string origin, Dictionary<string, StoredTensor> tensors, IReadOnlyList<IDisposable> files)
    : IDisposable
{
    private const int CachedBlock = 1 << 16; // widened and checked while it is in the core's cache
    private const long TransferBlock = 1 << 20;

    private long _elementsRead;

    public long ElementsRead => Interlocked.Read(ref _elementsRead);

    /// <summary>Asks for exactly the tensors of a layout, each of its shape and of a type that holds weights.</summary>
    /// <param name="mayBeExtra">Tensors that are passed over where they are there.</param>
    /// <exception cref="InvalidDataException">One is missing, has another shape or type, or has no place in the layout.</exception>
    public void Check(ParameterLayout layout, Predicate<string> mayBeExtra)
    {
        foreach (var parameter in layout.Parameters)
        {
            if (!tensors.TryGetValue(parameter.Name, out var tensor))
                throw new InvalidDataException($"{origin}: the tensor {parameter.Name} is missing");
            if (!tensor.Shape.SequenceEqual(parameter.Shape))
                throw new InvalidDataException(
                    $"{tensor.File}: tensor {parameter.Name} has the shape [{string.Join(", ", tensor.Shape)}], the configuration asks for "
                    + $"[{string.Join(", ", parameter.Shape)}]");
            if (tensor.Problem is { } problem)
                throw new InvalidDataException($"{tensor.File}: tensor {parameter.Name} {problem}");
        }
        var known = layout.Parameters.Select(p => p.Name).ToHashSet(StringComparer.Ordinal);
        if (tensors.Keys.Order(StringComparer.Ordinal).FirstOrDefault(name => !known.Contains(name) && !mayBeExtra(name)) is { } extra)
            throw new InvalidDataException(
                $"{tensors[extra].File}: tensor {extra} is not supported; ignoring it would give wrong results");
    }

    /// <summary>The name that a tensor has in its file, or would have.</summary>
    public string StoredNameOf(string name) => tensors.GetValueOrDefault(name)?.StoredName ?? name;

    /// <summary>The tensors that are chosen by name, under their stored names and with whatever values they have.</summary>
    /// <exception cref="InvalidDataException">One is of a type that holds no weights.</exception>
    public List<TensorSource> Sources(Predicate<string> isChosen) =>
    [
        .. tensors.Where(t => isChosen(t.Key)).OrderBy(t => t.Key, StringComparer.Ordinal).Select(t => t.Value.Problem is { } problem
            ? throw new InvalidDataException($"{t.Value.File}: tensor {t.Key} {problem}")
            : new TensorSource(StoredNameOf(t.Key), t.Value.Shape, t.Value.Read)),
    ];

    /// <summary>The matrices that a CPU can keep quantized. Those of one product stay so only if all of them are.</summary>
    public Dictionary<string, QuantizedRows> Quantized(DecoderConfig config) => Products(config)
        .Where(names => names.All(name => tensors[name].Quantized is not null)).SelectMany(names => names)
        .ToDictionary(name => name, name => tensors[name].Quantized!);

    /// <summary>The matrices that a CPU can keep in the 16 bits of the file, product by product.</summary>
    public List<string[]> Halved(DecoderConfig config) =>
    [
        .. Products(config).Append(config.LayerEmbeddingSize > 0 ? [LayerEmbeddings.Table] : []).Where(names =>
            names.Select(name => tensors[name].Type).Distinct().ToList() is ["F16" or "BF16"] && tensors[names[0]].Shape[1] % 2 == 0),
    ];

    public bool HasFloat16 => tensors.Values.Any(tensor => tensor.Type == "F16");

    /// <summary>Reads the matrices of one product, on all cores.</summary>
    /// <exception cref="InvalidDataException">A weight is not finite.</exception>
    public PackedWeights ReadPacked(string[] names)
    {
        var first = tensors[names[0]];
        var rows = Array.ConvertAll(names, name => (int)tensors[name].Shape[0]);
        var packed = new PackedWeights(rows.Sum(), (int)first.Shape[1], first.Type == "F16");
        OnAllCores(packed.Matrix.Panels, panel => packed.Fill(panel, (row, target) =>
        {
            var part = 0;
            while (row >= rows[part])
                row -= rows[part++];
            Read(names[part], (long)row * target.Length, target);
        }));
        return packed;
    }

    /// <exception cref="InvalidDataException">A scale is not finite.</exception>
    public QuantizedMatrix ReadQuantized(string name)
    {
        try
        {
            Interlocked.Add(ref _elementsRead, tensors[name].Elements);
            return new QuantizedMatrix(tensors[name].Quantized!);
        }
        catch (NotFiniteNumberException)
        {
            throw new InvalidDataException($"{tensors[name].File}: a scale of tensor {name} is not finite; the checkpoint is damaged");
        }
    }

    /// <summary>Copies every parameter of a buffer from the map into its place. Nothing else is held meanwhile, but for a block where the
    /// buffer is elsewhere than in host memory.</summary>
    /// <exception cref="InvalidDataException">A weight is not finite: everything computed from it would be NaN.</exception>
    public void ReadInto(FlatBuffer buffer)
    {
        if (buffer.IsHostFloat32)
        {
            ReadInPlace(buffer);
            return;
        }
        // What is not read in place goes through a block: a small one, so that it costs nothing beside the model.
        foreach (var parameter in buffer.Layout.Parameters)
            for (long first = 0; first < parameter.Size; first += TransferBlock)
                buffer.Fill(parameter, first, Math.Min(TransferBlock, parameter.Size - first), (p, at, block) => Read(p.Name, at, block));
    }

    // On all cores, because most of the time goes into getting fresh pages from the system. No thread calls LibTorch.
    private unsafe void ReadInPlace(FlatBuffer buffer)
    {
        var start = (float*)Ops.Start(buffer.Flat, out _);
        OnAllCores(buffer.Layout.Parameters.Count, index =>
        {
            var parameter = buffer.Layout.Parameters[index];
            for (long at = 0; at < parameter.Size; at += CachedBlock)
                Read(parameter.Name, at, new(start + parameter.Offset + at, (int)Math.Min(CachedBlock, parameter.Size - at)));
        });
    }

    private static IEnumerable<string[]> Products(DecoderConfig config) => Layer.All(config).SelectMany(layer => layer.Linears)
        .Select(linear => linear.MatrixNames).Append([TensorNames.Embedding]).Append(config.TieWordEmbeddings ? [] : [TensorNames.Head]);

    // Of several failures, that of the first item is reported.
    private static void OnAllCores(int count, Action<int> read)
    {
        var failures = new Exception?[count];
        Parallel.For(0, count, (index, loop) =>
        {
            try
            {
                read(index);
            }
            catch (InvalidDataException e)
            {
                failures[index] = e;
                loop.Break();
            }
        });
        if (failures.FirstOrDefault(failure => failure is not null) is { } first)
            throw first;
    }

    /// <summary>Elements of a tensor from <paramref name="first"/> on, checked to be finite.</summary>
    public void Read(string name, long first, Span<float> target)
    {
        var tensor = tensors[name];
        tensor.Read(first, target);
        Interlocked.Add(ref _elementsRead, target.Length);
        // The largest magnitude is NaN or infinite exactly where an element is.
        if (target.Length == 0 || float.IsFinite(TensorPrimitives.MaxMagnitude<float>(target)))
            return;
        var at = 0;
        while (float.IsFinite(target[at]))
            at++;
        throw new InvalidDataException($"{tensor.File}: element {first + at} of tensor {name} is {target[at]}; the checkpoint is damaged");
    }

    public void Dispose()
    {
        foreach (var file in files)
            file.Dispose();
    }

    /// <summary>Whether two tensors are both there, of one shape, and hold different weights.</summary>
    public bool Differ(string first, string second)
    {
        if (!tensors.TryGetValue(first, out var a) || !tensors.TryGetValue(second, out var b) || !a.Shape.SequenceEqual(b.Shape))
            return false;
        float[] left = new float[Math.Min(TransferBlock, a.Elements)], right = new float[left.Length];
        for (long at = 0; at < a.Elements; at += left.Length)
        {
            var count = (int)Math.Min(left.Length, a.Elements - at);
            Read(first, at, left.AsSpan(0, count));
            Read(second, at, right.AsSpan(0, count));
            if (!MemoryMarshal.AsBytes(left.AsSpan()).SequenceEqual(MemoryMarshal.AsBytes(right.AsSpan())))
                return true;
        }
        return false;
    }
}
