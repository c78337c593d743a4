using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Kernels;
using SelfJudge.Modeling.Kernels.Cpu;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Checkpoints;

/// <summary>Reads a folder's weights in the forms in which a device holds them, and knows beforehand what those take.</summary>
internal sealed class WeightReader : IDisposable
{
    private readonly DecoderConfig _config;
    private readonly CheckpointTensors _tensors;
    private readonly ParameterLayout _layout;
    private readonly ScalarType _type;
    private readonly Dictionary<string, QuantizedRows> _quantized;
    private readonly List<string[]> _halved;

    /// <param name="keepsQuantized">Whether quantized matrices stay so, for the CPU's kernels.</param>
    /// <param name="keepsHalves">The same for matrices of 16 bits.</param>
    /// <exception cref="InvalidDataException">As <see cref="ModelFolder.CheckWeights"/>.</exception>
    public WeightReader(string folder, DecoderConfig config, ScalarType type, bool keepsQuantized, bool keepsHalves)
    {
        _config = config;
        _type = type;
        _layout = ParameterLayout.Of(config);
        _tensors = ModelFolder.OpenWeights(folder, config);
        _quantized = keepsQuantized ? _tensors.Quantized(config) : [];
        // If bfloat16 is asked for, float16 is rounded to it.
        _halved = keepsHalves && (type == ScalarType.Float32 || !_tensors.HasFloat16) ? _tensors.Halved(config) : [];
    }

    /// <summary>The matrices that stay as their file has them.</summary>
    public QuantizedSize Kept
    {
        get
        {
            var names = _halved.SelectMany(product => product).Concat(_quantized.Keys).ToHashSet();
            return new QuantizedSize(names, names.Sum(name => _layout[name].Size), _quantized.Values.Sum(QuantizedMatrix.BytesOf)
                + _halved.Sum(product => product.Sum(name => sizeof(ushort) * _layout[name].Size)));
        }
    }

    /// <summary>What all weights will take.</summary>
    public long Bytes => Kept.Bytes + (_layout.Size - Kept.Parameters) * (_type == ScalarType.Float32 ? sizeof(float) : sizeof(ushort));

    /// <summary>The share that has been read. Any thread may ask.</summary>
    public double Progress => (double)_tensors.ElementsRead / _layout.Size;

    /// <summary>What a CPU keeps of a folder's matrices by default; null if it widens all, or the folder has no weights.</summary>
    public static QuantizedSize? KeptOf(string folder, DecoderConfig config)
    {
        if (ModelFolder.GgufIn(folder) is null && Directory.GetFiles(folder, "*.safetensors").Length == 0)
            return null;
        using var reader = new WeightReader(folder, config, ScalarType.Float32, keepsQuantized: true, keepsHalves: true);
        return reader.Kept is { Parameters: > 0 } kept ? kept : null;
    }

    /// <exception cref="InvalidDataException">A weight is not finite.</exception>
    public DecoderWeights Read(Device device)
    {
        var packed = from names in _halved let matrix = _tensors.ReadPacked(names) from name in names select (name, matrix);
        var weights = new DecoderWeights(_config, device, _type, _quantized.Keys.ToDictionary(name => name, _tensors.ReadQuantized),
            isZeroed: false, packed.ToDictionary());
        try
        {
            _tensors.ReadInto(weights.Buffer);
            return weights;
        }
        catch
        {
            weights.Dispose();
            throw;
        }
    }

    public void Dispose() => _tensors.Dispose();
}
