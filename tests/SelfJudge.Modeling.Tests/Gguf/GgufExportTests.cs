using System.Numerics.Tensors;
using System.Text.Json;
using System.Text.Json.Nodes;
using LLama;
using LLama.Common;
using LLama.Native;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Gguf;
using SelfJudge.Modeling.Learning;
using SelfJudge.Modeling.Tensors;
using SelfJudge.Tests.Shared;
using LoraAdapter = SelfJudge.Modeling.Decoders.LoraAdapter;

namespace SelfJudge.Modeling.Tests.Gguf;

/// <summary>llama.cpp reads what was written, and must find the model's log-probabilities and token ids.</summary>
public sealed class GgufExportTests : IDisposable
{
    private static readonly int[] Ids = TestModels.Tokens(16, 3, 256);

    private readonly TemporaryFolder _folder = new();

    static GgufExportTests()
    {
        NativeLibraryConfig.All.WithLogCallback((level, text) =>
        {
            if (level == LLamaLogLevel.Error)
                Console.Error.Write(text);
        });
        NativeApi.llama_empty_call(); // loads the library, which LLamaSharp's quantizer does not do by itself
    }

    public void Dispose() => _folder.Dispose();

    // Six layers show which ones llama.cpp gives a window, and which it does not rotate.
    [Theory]
    [InlineData("llama", """{"attention_bias": true, "head_dim": 32, "tie_word_embeddings": true}""")]
    [InlineData("llama", """{"rope_scaling": {"rope_type": "linear", "factor": 4.0}}""")]
    [InlineData("llama", """
        {"rope_scaling": {"rope_type": "llama3", "factor": 8, "low_freq_factor": 1, "high_freq_factor": 4,
         "original_max_position_embeddings": 32}}
        """)]
    [InlineData("mistral", "{}")]
    [InlineData("mixtral", """{"num_local_experts": 4}""")]
    [InlineData("qwen2", """{"tie_word_embeddings": true}""")]
    [InlineData("qwen3", """{"head_dim": 32}""")]
    [InlineData("qwen3_moe", """{"num_experts": 12, "num_experts_per_tok": 3, "moe_intermediate_size": 32, "norm_topk_prob": true}""")]
    [InlineData("gemma2", """
        {"head_dim": 32, "query_pre_attn_scalar": 32, "sliding_window": 4, "attn_logit_softcapping": 2, "final_logit_softcapping": 3}
        """)]
    [InlineData("gemma2", """{"head_dim": 32, "query_pre_attn_scalar": 16, "num_hidden_layers": 46, "initializer_range": 0.05}""")]
    [InlineData("gemma3_text", """
        {"head_dim": 32, "query_pre_attn_scalar": 32, "sliding_window": 4, "rope_scaling": {"rope_type": "linear", "factor": 8.0}}
        """)]
    [InlineData("gemma3_text", """{"head_dim": 32, "query_pre_attn_scalar": 16, "num_hidden_layers": 62, "initializer_range": 0.05}""")]
    [InlineData("phi3", """{"tie_word_embeddings": true}""")]
    [InlineData("phi3", """
        {"partial_rotary_factor": 0.5, "original_max_position_embeddings": 256, "max_position_embeddings": 4096,
         "rope_scaling": {"type": "longrope", "short_factor": [1, 1.5, 2, 3], "long_factor": [4, 5, 6, 7]}}
        """)]
    [InlineData("olmo2", """{"tie_word_embeddings": true}""")]
    [InlineData("smollm3", "{}")]
    [InlineData("granite", """{"embedding_multiplier": 12, "residual_multiplier": 0.3, "attention_multiplier": 0.1, "logits_scaling": 2}""")]
    public void Llama_cpp_computes_the_log_probabilities_of_the_model_with_its_adapter(string type, string keys)
    {
        using var weights = Model(type, keys);
        using var adapter = TestModels.Adapter(weights.Config);
        AdapterFolder.Write(_folder.In("adapter"), adapter.Config, _folder.In("model"), adapter.Buffer.ToArrays());
        GgufExport.Write(_folder.In("model"), _folder.In("adapter"), GgufType.F32, _folder.In("model.gguf"));
        var (found, expected) = (Theirs(_folder.In("model.gguf")), Ours(weights, adapter));
        // llama.cpp looks GELU up in a table of float16.
        var tolerance = weights.Config.Architecture.Activation == Activation.Silu ? 1e-4 : 1e-2;
        Assert.All(expected.Zip(found), pair => Assert.Equal(pair.First, pair.Second, tolerance));
        Assert.True(TensorPrimitives.Distance(Ours(weights, null), found) > 0.2);
    }

    [Fact]
    public void Weights_are_quantized_as_by_llama_cpps_own_quantizer()
    {
        using var weights = Model("llama", "{}");
        GgufExport.Write(_folder.In("model"), null, GgufType.F32, _folder.In("whole.gguf"));
        GgufExport.Write(_folder.In("model"), null, GgufType.Q8, _folder.In("ours.gguf"));
        Assert.True(LLamaQuantizer.Quantize(_folder.In("whole.gguf"), _folder.In("theirs.gguf"), LLamaFtype.MOSTLY_Q8_0, nthread: 1,
            quantizeOutputTensor: true));
        Assert.Equal(Theirs(_folder.In("theirs.gguf")), Theirs(_folder.In("ours.gguf")));
        Assert.NotEqual(Theirs(_folder.In("whole.gguf")), Theirs(_folder.In("ours.gguf")));
    }

    [Theory]
    [InlineData(GgufType.Bf16, 0.49, 0.55)]
    [InlineData(GgufType.Q8, 0.27, 0.4)]
    public void Narrow_types_give_a_smaller_file_of_nearly_the_same_model(GgufType type, double leastSize, double mostSize)
    {
        using var weights = Model("llama", """{"intermediate_size": 80}"""); // its rows are not whole blocks
        GgufExport.Write(_folder.In("model"), null, type, _folder.In("model.gguf"));
        Assert.InRange(new FileInfo(_folder.In("model.gguf")).Length / (4.0 * weights.Buffer.Layout.Size), leastSize, mostSize);
        Assert.InRange(Ours(weights, null).Zip(Theirs(_folder.In("model.gguf")), (a, b) => Math.Abs(a - b)).Average(), 0, 0.06);
    }

    [Theory]
    [InlineData("gpt2")]
    [InlineData("llama3")]
    [InlineData("llama")]
    [InlineData("llama", "tokenizer.json")]
    [InlineData("tokenizers/qwen2")]
    [InlineData("tokenizers/gpt4o")]
    [InlineData("tokenizers/starcoder")]
    [InlineData("tokenizers/gemma")]
    [InlineData("tokenizers/metaspace-first")]
    [InlineData("shared/tokenizers/gpt2")]
    [InlineData("shared/tokenizers/llama2")]
    [InlineData("shared/smollm2-135m-instruct/files")]
    public void Llama_cpp_finds_the_same_token_ids(string source, string? leftOut = null)
    {
        using var weights = Model("llama", """{"num_hidden_layers": 1}""", source);
        if (leftOut is not null)
            File.Delete(_folder.In($"model/{leftOut}"));
        GgufExport.Write(_folder.In("model"), null, GgufType.Q8, _folder.In("model.gguf"));
        var tokenizer = ModelFolder.ReadTokenizer(_folder.In("model"));
        using var read = LLamaWeights.LoadFromFile(new ModelParams(_folder.In("model.gguf")) { VocabOnly = true });
        string[] texts = ["Once upon a time, there was a cat.", "It's 12345.67 dollars; we'LL see!\n\n- one\n- two", "a   b\t\tc  \n",
            "Grüße aus Köln, 你好 🙂", "for (var i = 0; i < 100; i++) {\n    sumOfAll += x[i]/2;\n}"];
        foreach (var text in texts)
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
        File.WriteAllText(_folder.In("model/chat_template.jinja"), "{{ messages[0].content }} → ");
        GgufExport.Write(_folder.In("model"), null, GgufType.F32, _folder.In("model.gguf"));
        using var read = LLamaWeights.LoadFromFile(new ModelParams(_folder.In("model.gguf")));
        Assert.Equal((24, "{{ messages[0].content }} → "), (read.ContextSize, read.Metadata["tokenizer.chat_template"]));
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
            GgufExport.Write(_folder.In("model"), null, GgufType.F32, _folder.In("model.gguf"))).Message);
        Assert.False(File.Exists(_folder.In("model.gguf")));
    }

    private static float[] Ours(DecoderWeights weights, LoraAdapter? adapter)
    {
        using var scope = Ops.Scope();
        var (model, batch) = (TestModels.Model(weights, adapter), new ResponseBatch([(Ids[..1], Ids[1..])]));
        return TokenLogProbs.Forward(model, model.Hidden(batch.Batch), batch.Rows, batch.Targets);
    }

    private static float[] Theirs(string file)
    {
        var settings = new ModelParams(file)
        {
            ContextSize = 256,
            Threads = 1,
            BatchThreads = 1,
            TypeK = GGMLType.GGML_TYPE_F32,
            TypeV = GGMLType.GGML_TYPE_F32,
            FlashAttention = false,
        };
        using var weights = LLamaWeights.LoadFromFile(settings);
        using var context = weights.CreateContext(settings);
        var batch = new LLamaBatch();
        foreach (var (at, id) in Ids.Index())
            batch.Add(id, at, LLamaSeqId.Zero, logits: true);
        Assert.Equal(DecodeResult.Ok, context.Decode(batch));
        return [.. Ids[1..].Select((id, at) =>
        {
            var logits = context.NativeHandle.GetLogitsIth(at).ToArray();
            return (float)(logits[id] - Math.Log(logits.Sum(logit => Math.Exp(logit))));
        })];
    }

    // Writes the folder "model". Its embeddings have rows that no token has, as those of Qwen do.
    private DecoderWeights Model(string type, string keys, string tokenizer = "gpt2")
    {
        var folder = Directory.CreateDirectory(_folder.In("model")).FullName;
        foreach (var file in Directory.GetFiles(TestData.Path(tokenizer), "tokenizer*"))
            File.WriteAllBytes(Path.Combine(folder, Path.GetFileName(file)), File.ReadAllBytes(file));
        var config = JsonSerializer.SerializeToNode(new
        {
            model_type = type,
            vocab_size = ModelFolder.ReadTokenizer(folder).Entries.Max(entry => entry.Id) + 9,
            hidden_size = 64,
            intermediate_size = 96,
            num_hidden_layers = 6,
            num_attention_heads = 4,
            num_key_value_heads = 2,
            max_position_embeddings = 256,
            initializer_range = 0.15,
        })!;
        foreach (var (key, value) in JsonNode.Parse(keys)!.AsObject())
            config[key] = value?.DeepClone();
        File.WriteAllText(Path.Combine(folder, "config.json"), config.ToJsonString());
        var weights = TestModels.Weights(ModelFolder.ReadConfig(folder));
        SafeTensors.Write(Path.Combine(folder, "model.safetensors"), weights.Buffer.ToArrays());
        return weights;
    }
}
