using System.Numerics.Tensors;
using LLama;
using LLama.Common;
using LLama.Native;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Gguf;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Modeling.Tests.Gguf;

/// <summary>llama.cpp reads what was written, and must find the model's log-probabilities and token ids.</summary>
public sealed class GgufExportTests : GgufTests
{
    [Theory]
    [MemberData(nameof(Families))]
    public void Llama_cpp_computes_the_log_probabilities_of_the_model_with_its_adapter(string type, string keys)
    {
        using var weights = Model(type, keys);
        using var adapter = TestModels.Adapter(weights.Config);
        AdapterFolder.Write(Folder.In("adapter"), adapter.Config, Folder.In("model"), adapter.Buffer.ToArrays());
        GgufExport.Write(Folder.In("model"), Folder.In("adapter"), GgufType.F32, Folder.In("model.gguf"));
        var (found, expected) = (Theirs(Folder.In("model.gguf")), Ours(weights, adapter));
        // llama.cpp looks GELU up in a table of float16.
        var tolerance = weights.Config.Architecture.Activation == Activation.Silu ? 1e-4 : 1e-2;
        Assert.All(expected.Zip(found), pair => Assert.Equal(pair.First, pair.Second, tolerance));
        Assert.True(TensorPrimitives.Distance(Ours(weights, null), found) > 0.2);
    }

    [Fact]
    public void Weights_are_quantized_as_by_llama_cpps_own_quantizer()
    {
        using var weights = Model("llama", "{}");
        GgufExport.Write(Folder.In("model"), null, GgufType.F32, Folder.In("whole.gguf"));
        GgufExport.Write(Folder.In("model"), null, GgufType.Q8, Folder.In("ours.gguf"));
        Assert.True(LLamaQuantizer.Quantize(Folder.In("whole.gguf"), Folder.In("theirs.gguf"), LLamaFtype.MOSTLY_Q8_0, nthread: 1,
            quantizeOutputTensor: true));
        Assert.Equal(Theirs(Folder.In("theirs.gguf")), Theirs(Folder.In("ours.gguf")));
        Assert.NotEqual(Theirs(Folder.In("whole.gguf")), Theirs(Folder.In("ours.gguf")));
    }

    [Theory]
    [InlineData(GgufType.Bf16, 0.49, 0.55)]
    [InlineData(GgufType.Q8, 0.27, 0.4)]
    public void Narrow_types_give_a_smaller_file_of_nearly_the_same_model(GgufType type, double leastSize, double mostSize)
    {
        using var weights = Model("llama", """{"intermediate_size": 80}"""); // its rows are not whole blocks
        GgufExport.Write(Folder.In("model"), null, type, Folder.In("model.gguf"));
        Assert.InRange(new FileInfo(Folder.In("model.gguf")).Length / (4.0 * weights.Buffer.Layout.Size), leastSize, mostSize);
        Assert.InRange(Ours(weights, null).Zip(Theirs(Folder.In("model.gguf")), (a, b) => Math.Abs(a - b)).Average(), 0, 0.06);
    }

    [SlowTheory]
    [MemberData(nameof(Tokenizers))]
    public void Llama_cpp_finds_the_same_token_ids(string source, string? leftOut)
    {
        using var weights = Model("llama", """{"num_hidden_layers": 1}""", source, leftOut);
        GgufExport.Write(Folder.In("model"), null, GgufType.Q8, Folder.In("model.gguf"));
        var tokenizer = ModelFolder.ReadTokenizer(Folder.In("model"));
        using var read = LLamaWeights.LoadFromFile(new ModelParams(Folder.In("model.gguf")) { VocabOnly = true });
        foreach (var text in Texts)
            Assert.Equal([.. tokenizer.BosToken is { } bos ? [bos] : Array.Empty<int>(), .. tokenizer.Encode(text)],
                read.Tokenize(text, add_bos: true, special: false, System.Text.Encoding.UTF8).Select(token => (int)token));
        Assert.Equal(tokenizer.EosToken, (int)read.Vocab.EOS!.Value);
        Assert.All(tokenizer.SpecialTokens, special =>
            Assert.Equal(special.Value, (int)Assert.Single(read.Tokenize(special.Key, false, special: true, System.Text.Encoding.UTF8))));
    }

    [Fact]
    public void A_window_that_llama_cpp_lacks_limits_the_context_and_the_chat_template_is_carried()
    {
        using var weights = Model("mistral", """{"sliding_window": 24}""");
        File.WriteAllText(Folder.In("model/chat_template.jinja"), "{{ messages[0].content }} → ");
        GgufExport.Write(Folder.In("model"), null, GgufType.F32, Folder.In("model.gguf"));
        using var read = LLamaWeights.LoadFromFile(new ModelParams(Folder.In("model.gguf")));
        Assert.Equal((24, "{{ messages[0].content }} → "), (read.ContextSize, read.Metadata["tokenizer.chat_template"]));
        Assert.StartsWith("the file's context is 24 of the model's 256 positions", Assert.Single(GgufExport.Losses(Folder.In("model"))));
    }

    [Theory]
    [InlineData("qwen3_moe", """{"num_experts": 8, "moe_intermediate_size": 32}""", "gpt2", "it has norm_topk_prob false")]
    [InlineData("smollm3", """{"no_rope_layer_interval": 2}""", "gpt2", "its own no_rope_layers")]
    [InlineData("smollm3", """{"no_rope_layers": [1, 1, 1, 1, 1, 1]}""", "gpt2", "its own no_rope_layers")]
    [InlineData("gemma2", """{"head_dim": 32}""", "gpt2", "its own query_pre_attn_scalar")]
    [InlineData("gemma3_text", """{"head_dim": 256, "sliding_window_pattern": 2}""", "gpt2", "its own layer_types")]
    [InlineData("qwen3", """{"attention_bias": true}""", "gpt2", "it has attention_bias")]
    [InlineData("llama", "{}", "tokenizers/t5", "the tokenizer of")]
    [InlineData("llama", "{}", "tokenizers/deepseek-v3", "the tokenizer of")]
    [InlineData("llama", "{}", "tokenizers/lowercase", "the tokenizer of")]
    [InlineData("llama", "{}", "tokenizers/prefix-space", "the tokenizer of")]
    public void What_llama_cpp_would_compute_differently_is_refused(string type, string keys, string tokenizer, string message)
    {
        using var weights = Model(type, keys, tokenizer);
        Assert.Contains(message, Assert.Throws<InvalidDataException>(() =>
            GgufExport.Write(Folder.In("model"), null, GgufType.F32, Folder.In("model.gguf"))).Message);
        Assert.False(File.Exists(Folder.In("model.gguf")));
    }
}
