using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text;
using LLama;
using LLama.Common;
using LLama.Native;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Gguf;
using SelfJudge.Modeling.Tensors;
using SelfJudge.Tests.Shared;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Tests.Gguf;

/// <summary>A GGUF file is read as llama.cpp reads it.</summary>
public sealed class GgufImportTests : GgufTests
{
    private delegate void ToFloat(byte[] blocks, [Out] float[] values, long count);

    private delegate nint TypeName(int code);

    private string Target => Folder.In("model.gguf");

    [Theory]
    [MemberData(nameof(Families))]
    public void The_file_alone_gives_the_model_that_was_written(string type, string keys)
    {
        // Only Llama 3's own scaling can be told from a file.
        using var weights = Model(type, keys.Replace("embeddings\": 32}}", "embeddings\": 8192}, \"max_position_embeddings\": 16384}"));
        GgufExport.Write(Folder.In("model"), null, GgufType.F32, Target);
        using var read = Read(Target);
        Assert.All(Ours(weights, null).Zip(Ours(read, null)), pair => Assert.Equal(pair.First, pair.Second, 1e-5));
    }

    [SlowTheory]
    [MemberData(nameof(Tokenizers))]
    public void The_file_alone_gives_the_token_ids_of_llama_cpp(string source, string? leftOut)
    {
        using var weights = Model("llama", """{"num_hidden_layers": 1}""", source, leftOut);
        File.WriteAllText(Folder.In("model/chat_template.jinja"), "{{ messages[0].content }} → ");
        GgufExport.Write(Folder.In("model"), null, GgufType.Q8, Target);
        GgufFolder.Write(Target, Folder.In("read"));
        var (original, found) = (ModelFolder.ReadTokenizer(Folder.In("model")), ModelFolder.ReadTokenizer(Folder.In("read")));
        using var theirs = LLamaWeights.LoadFromFile(new ModelParams(Target) { VocabOnly = true });
        foreach (var text in Texts)
        {
            Assert.Equal(theirs.Tokenize(text, false, false, Encoding.UTF8).Select(token => (int)token), found.Encode(text));
            Assert.Equal(text, found.Decode(found.Encode(text)));
        }
        Assert.Equal((original.BosToken, original.EosToken), (found.BosToken, found.EosToken));
        Assert.All(original.SpecialTokens, special => Assert.Contains(special, found.SpecialTokens));
        Assert.Equal("{{ messages[0].content }} → ", ModelFolder.FindChatTemplate(Folder.In("read"))?.Source);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(6)]
    [InlineData(7)]
    [InlineData(8)]
    [InlineData(12)]
    [InlineData(13)]
    [InlineData(14)]
    public void Blocks_are_dequantized_as_by_ggml(int code)
    {
        const int Count = 256 * 200;
        var type = GgmlType.Supported[code];
        var (bytes, expected, found) = (new byte[type.BytesOf(Count)], new float[Count], new float[Count]);
        new Random(code).NextBytes(bytes);
        var library = Process.GetCurrentProcess().Modules.Cast<ProcessModule>()
            .First(module => module.ModuleName.Contains("ggml-base"));
        Marshal.GetDelegateForFunctionPointer<ToFloat>(NativeLibrary.GetExport(NativeLibrary.Load(library.FileName),
            $"dequantize_row_q{type.Name[1..]}"))(bytes, expected, Count);
        type.Tensor("", [1, Count], _ => bytes).Read(0, found);
        // Random bytes give some scales that are no numbers.
        var pairs = expected.Zip(found).Where(pair => float.IsFinite(pair.First)).ToList();
        Assert.InRange(pairs.Count, 0.8 * Count, Count);
        Assert.Equal(pairs.Select(pair => pair.First), pairs.Select(pair => pair.Second));
    }

    // Rows of 256 have the K types, and rows of 96 the types that llama.cpp falls back on.
    [SlowTheory]
    [InlineData(LLamaFtype.MOSTLY_Q4_K_M, "llama", """{"hidden_size": 256, "tie_word_embeddings": true}""", 8)]
    [InlineData(LLamaFtype.MOSTLY_Q4_K_M, "mixtral", """{"hidden_size": 256, "num_local_experts": 4}""", 8)]
    [InlineData(LLamaFtype.MOSTLY_Q5_K_M, "qwen2", """{"hidden_size": 256}""", 12)]
    [InlineData(LLamaFtype.MOSTLY_Q8_0, "phi3", "{}", 11)]
    [InlineData(LLamaFtype.MOSTLY_Q4_0, "granite", """{"attention_bias": true}""", 9)]
    public void What_llama_cpp_quantized_stays_quantized_and_gives_the_results_of_its_weights(LLamaFtype quantization, string type,
        string keys, int mostBits)
    {
        using var weights = Model(type, keys);
        GgufExport.Write(Folder.In("model"), null, GgufType.F32, Folder.In("whole.gguf"));
        Assert.True(LLamaQuantizer.Quantize(Folder.In("whole.gguf"), Target, quantization, nthread: 1, quantizeOutputTensor: true));
        Assert.True(LLamaQuantizer.Quantize(Target, Folder.In("widened.gguf"), LLamaFtype.ALL_F32, nthread: 1, allowRequantize: true,
            quantizeOutputTensor: true));
        using var read = Read(Target);
        var size = ModelFolder.FindQuantized(Folder.In("read"), read.Config)!;
        Assert.Equal((size.Bytes, weights.Buffer.Layout.Size), (read.QuantizedBytes, size.Parameters + read.Buffer.Layout.Size));
        Assert.InRange(8.0 * size.Bytes / size.Parameters, 4, mostBits + 1);
        Assert.All(Theirs(Folder.In("widened.gguf")).Zip(Ours(read, null)), pair => Assert.Equal(pair.First, pair.Second, 2e-3));
    }

    [Fact]
    public void A_type_that_is_not_read_has_ggmls_own_name()
    {
        var library = Process.GetCurrentProcess().Modules.Cast<ProcessModule>().First(module => module.ModuleName.Contains("ggml-base"));
        var nameOf = Marshal.GetDelegateForFunctionPointer<TypeName>(
            NativeLibrary.GetExport(NativeLibrary.Load(library.FileName), "ggml_type_name"));
        Assert.All(Enumerable.Range(9, 21).Concat([34, 35, 39]).Except(GgmlType.Supported.Keys), code =>
            Assert.Equal(Marshal.PtrToStringUTF8(nameOf(code)), GgmlType.NameOf(code), ignoreCase: true));
        _ = Written();
        Assert.True(LLamaQuantizer.Quantize(Target, Folder.In("small.gguf"), LLamaFtype.MOSTLY_IQ4_NL, nthread: 1, allowRequantize: true));
        Assert.Contains("has ggml's type IQ4_NL;", Assert.Throws<InvalidDataException>(() => Read(Folder.In("small.gguf"))).Message);
    }

    [Fact]
    public void A_scaling_that_the_file_does_not_tell_needs_the_models_own_configuration()
    {
        using var weights = Model("llama", """
            {"rope_scaling": {"rope_type": "llama3", "factor": 8, "low_freq_factor": 1, "high_freq_factor": 4,
             "original_max_position_embeddings": 32}}
            """);
        GgufExport.Write(Folder.In("model"), null, GgufType.F32, Folder.In("model/own.gguf"));
        Assert.Contains("with the model's own config.json", Assert.Throws<InvalidDataException>(() => Read(Folder.In("model/own.gguf")))
            .Message);
        File.Delete(Folder.In("model/model.safetensors"));
        using var read = ModelFolder.ReadWeights(Folder.In("model"), weights.Config, Ops.Cpu);
        Assert.Equal(Ours(weights, null), Ours(read, null));
    }

    [Theory]
    [InlineData("GGUF", "FUGG", "it is not a GGUF file")]
    [InlineData("GGUF\u0003", "GGUF\u0001", "version 1 of GGUF")]
    [InlineData("\0llama\f", "\0mamba\f", "general.architecture is mamba; supported are llama")]
    [InlineData("llama.vocab_size", "llama.clamp_kqv_", "llama.clamp_kqv_ is")]
    [InlineData("gpt-2", "gpt-9", "its tokenizer (gpt2, gpt-9) is not supported")]
    [InlineData("blk.1.ffn_up", "blk.1.ffn_xx", "the tensor blk.1.ffn_up.weight is missing")]
    public void What_is_not_understood_is_refused_by_name(string text, string instead, string message)
    {
        var bytes = Written();
        Encoding.ASCII.GetBytes(instead).CopyTo(bytes, bytes.AsSpan().IndexOf(Encoding.ASCII.GetBytes(text)));
        File.WriteAllBytes(Target, bytes);
        Assert.Contains(message, Assert.Throws<InvalidDataException>(() => Read(Target)).Message);
    }

    [Fact]
    public void A_file_that_is_cut_or_damaged_gives_one_clear_error_or_is_read()
    {
        var (bytes, random) = (Written(), new Random(1));
        foreach (var length in new[] { 6, 30, 1000, bytes.Length / 2, bytes.Length - 40 })
        {
            File.WriteAllBytes(Target, bytes[..length]);
            Assert.Equal($"{Target}: the file ends too early; get it again", Assert.Throws<InvalidDataException>(() => Read(Target))
                .Message);
        }
        var (list, refused) = (bytes.AsSpan().IndexOf("token_embd"u8), 0);
        for (var i = 0; i < 300; i++)
        {
            byte[] damaged = [.. bytes];
            damaged[i % 2 == 0 ? random.Next(900) : list + random.Next(-400, 1000)] = (byte)random.Next(256);
            File.WriteAllBytes(Target, damaged);
            var error = Record.Exception(() => Read(Target).Dispose());
            Assert.True(error is null or InvalidDataException, $"{error}");
            refused += error is null ? 0 : 1;
        }
        Assert.InRange(refused, 150, 300);
    }

    private byte[] Written()
    {
        using var weights = Model("llama", """{"num_hidden_layers": 2}""");
        GgufExport.Write(Folder.In("model"), null, GgufType.Q8, Target);
        return File.ReadAllBytes(Target);
    }

    private DecoderWeights Read(string file)
    {
        GgufFolder.Write(file, Folder.In("read"));
        return ModelFolder.ReadWeights(Folder.In("read"), ModelFolder.ReadConfig(Folder.In("read")), Ops.Cpu, ScalarType.Float32,
            keepsQuantized: true);
    }
}
