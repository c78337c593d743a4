using System.Runtime.InteropServices;
using System.Text;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Learning;
using SelfJudge.Modeling.Tensors;
using SelfJudge.Tests.Shared;
using SelfJudge.World;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Tests.Checkpoints;

public sealed class WeightReaderTests
{
    [Theory]
    [InlineData(false, true, 24)]
    [InlineData(true, false, 24)]
    [InlineData(false, false, 2)]
    [InlineData(true, true, 2)]
    public void Weights_that_stay_in_16_bits_give_the_bits_of_widened_ones(bool isFloat16, bool isTied, int tokens)
    {
        using var scope = Ops.Scope();
        using var folder = new TemporaryFolder();
        var config = TestModels.Config(isTied, vocab: 2111) with { IntermediateSize = 1102 };
        using var made = TestModels.Weights(config);
        ModelFolder.Write(folder.In("wide"), config, made.Buffer.ToArrays(), WorldTokenizer.Create());
        ModelConversion.Convert(folder.In("wide"), null, merge: false, bf16: true, folder.In("model"));
        if (isFloat16)
            ToFloat16(folder.In("model/model.safetensors"));

        using var reader = new WeightReader(folder.In("model"), config, ScalarType.Float32, keepsQuantized: true, keepsHalves: true);
        using DecoderWeights kept = reader.Read(Ops.Cpu), widened = ModelFolder.ReadWeights(folder.In("model"), config, Ops.Cpu);
        using var copy = kept.Clone();
        Assert.InRange(reader.Bytes, 2 * made.Buffer.Layout.Size, 2.05 * made.Buffer.Layout.Size);
        Assert.Equal(Ops.ToArray(widened.Buffer.Flat), Ops.ToArray(copy.Buffer.Flat));
        Assert.Equal(StatesAndGradient(widened, tokens), StatesAndGradient(kept, tokens));
    }

    private static float[] StatesAndGradient(DecoderWeights weights, int tokens)
    {
        using LoraAdapter adapter = TestModels.Adapter(weights.Config), gradient = TestModels.Adapter(weights.Config);
        gradient.Buffer.Flat.zero_();
        var (model, ids) = (TestModels.Model(weights, adapter), TestModels.Tokens(tokens, 4, weights.Config.VocabSize));
        var batch = new ResponseBatch([(ids[..1], ids[1..])]);
        var tape = new Tape(batch.Batch, false);
        var hidden = model.Hidden(batch.Batch, tape);
        var states = Ops.ToArray(hidden);
        var (_, dHidden) = TokenLogProbs.Backward(model, hidden, batch.Rows, batch.Targets, [.. batch.Rows.Select(_ => 1f)], null);
        model.Backward(tape, dHidden, null, gradient);
        return [.. states, .. Ops.ToArray(gradient.Buffer.Flat)];
    }

    // The factor fills the digits that bfloat16 lacks.
    private static void ToFloat16(string file)
    {
        var bytes = File.ReadAllBytes(file);
        var header = bytes.AsSpan(8, BitConverter.ToInt32(bytes));
        Encoding.UTF8.GetBytes(Encoding.UTF8.GetString(header).Replace("\"BF16\"", " \"F16\"", StringComparison.Ordinal), header);
        foreach (ref var value in MemoryMarshal.Cast<byte, ushort>(bytes.AsSpan(8 + header.Length)))
            value = BitConverter.HalfToUInt16Bits((Half)(1.01f * BitConverter.Int32BitsToSingle(value << 16)));
        File.WriteAllBytes(file, bytes);
    }
}
