using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using SelfJudge.Modeling.Files;

namespace SelfJudge.Modeling.Checkpoints;

/// <summary>Opens the tensors of one safetensors file, or of the shards that an index names.</summary>
internal static partial class SafeTensorsCheckpoint
{
    private const string WeightsFile = "model.safetensors";
    private const string IndexFile = "model.safetensors.index.json";

    // What the quantized weights of other formats bring beside themselves, or in their place.
    private static readonly (string Suffix, string By)[] QuantizedBy =
    [
        (".scales", "MLX"),
        (".weight_scale", "compressed-tensors or FP8"),
        (".weight_packed", "compressed-tensors"),
    ];

    public static bool IsIn(string folder) => File.Exists(Path.Combine(folder, WeightsFile)) || File.Exists(Path.Combine(folder,
        IndexFile));

    /// <summary>The weights of a Hugging Face model folder.</summary>
    /// <exception cref="InvalidDataException">There are none in this format, a shard is missing, or a file is damaged.</exception>
    public static CheckpointTensors OfModel(string folder)
    {
        string single = Path.Combine(folder, WeightsFile), index = Path.Combine(folder, IndexFile);
        if (File.Exists(single))
            return OfFile(single);
        if (!File.Exists(index))
        {
            var found = Directory.Exists(folder) ? Directory.GetFiles(folder).Select(f => Path.GetFileName(f)!).Where(IsOtherFormat)
                .Order(StringComparer.Ordinal).ToList() : [];
            throw new InvalidDataException($"{folder} holds neither {WeightsFile} nor {IndexFile}; "
                + (found.Count == 0 ? "other weight formats are not supported"
                    : $"found {string.Join(", ", found)}, but other weight formats are not supported: "
                        + (found.TrueForAll(f => f.EndsWith(".gguf", StringComparison.Ordinal))
                            ? "name one GGUF file" : "save the model with safe_serialization=True")));
        }
        var map = JsonFile.Read(index, json => (json["weight_map"] as JsonObject ?? throw new InvalidDataException("weight_map is missing"))
            .Select(p => (Tensor: p.Key, Shard: p.Value is JsonValue v && v.TryGetValue<string>(out var name) ? name
                : throw new InvalidDataException($"weight_map places {p.Key} in no file")))
            .ToList());
        return Open(index, (open, add) =>
        {
            foreach (var shard in map.GroupBy(m => m.Shard, StringComparer.Ordinal))
            {
                if (shard.Key != Path.GetFileName(shard.Key))
                    throw new InvalidDataException($"{index} names the shard {shard.Key}; a shard lies beside its index");
                var path = Path.Combine(folder, shard.Key);
                var reader = File.Exists(path) ? open(path)
                    : throw new InvalidDataException($"{index} names the shard {shard.Key}, which is not there");
                foreach (var (name, _) in shard)
                    add(new RawTensor(reader, reader.Tensors.GetValueOrDefault(name)
                        ?? throw new InvalidDataException($"{path}: the tensor {name} is missing, though {IndexFile} places it there")));
            }
        });
    }

    /// <summary>One safetensors file.</summary>
    public static CheckpointTensors OfFile(string path) => Open(path, (open, add) =>
    {
        var reader = open(path);
        foreach (var entry in reader.Tensors.Values)
            add(new RawTensor(reader, entry));
    });

    private static CheckpointTensors Open(string origin, Action<Func<string, SafeTensorsReader>, Action<RawTensor>> list)
    {
        var (files, stored) = (new List<SafeTensorsReader>(), new Dictionary<string, RawTensor>(StringComparer.Ordinal));
        try
        {
            list(OpenFile, Add);
            var tensors = QuantizedParts.Assemble(stored);
            foreach (var (name, tensor) in stored.OrderBy(t => t.Key, StringComparer.Ordinal))
                if (Array.Find(QuantizedBy, q => name.EndsWith(q.Suffix, StringComparison.Ordinal)) is { By: { } by })
                    throw new InvalidDataException($"{tensor.File.Path}: the weights are quantized by {by} (tensor {name}), "
                        + QuantizationKeys.Unsupported);
                else if (!tensors.TryAdd(name, tensor.AsFloats()))
                    throw new InvalidDataException($"{tensor.File.Path}: tensor {name} is there both quantized and not");
            return new CheckpointTensors(origin, WithTextNames(tensors), files);
        }
        catch
        {
            files.ForEach(file => file.Dispose());
            throw;
        }

        SafeTensorsReader OpenFile(string path)
        {
            files.Add(new SafeTensorsReader(path));
            return files[^1];
        }

        // Of two that would have one name, the one that is wrapped keeps its own, and is then refused as unknown.
        void Add(RawTensor tensor)
        {
            var plain = Wrappers().Replace(tensor.Entry.Name, "");
            stored[stored.ContainsKey(plain) || tensor.File.Tensors.ContainsKey(plain) ? tensor.Entry.Name : plain] = tensor;
        }
    }

    // Of two that would have one name, the second keeps its own, and is then refused as unknown.
    private static Dictionary<string, StoredTensor> WithTextNames(Dictionary<string, StoredTensor> stored)
    {
        var tensors = new Dictionary<string, StoredTensor>(StringComparer.Ordinal);
        foreach (var (name, tensor) in stored)
        {
            var own = Multimodal.TextName(name);
            if (stored.ContainsKey(own) || !tensors.TryAdd(own, tensor with { StoredName = name }))
                tensors.Add(name, tensor);
        }
        return tensors;
    }

    // What torch.compile, DistributedDataParallel, FSDP and PEFT's named adapters add to the names of a state dict.
    [GeneratedRegex(@"(?<=^|\.)(_orig_mod|module|_fsdp_wrapped_module|_checkpoint_wrapped_module)\.|(?<=\.lora_[AB]\.)\w+\.")]
    private static partial Regex Wrappers();

    private static bool IsOtherFormat(string file) =>
        Path.GetExtension(file) is ".bin" or ".gguf" or ".ggml" or ".pth" or ".pt" or ".h5" or ".msgpack" or ".onnx" or ".safetensors";
}
