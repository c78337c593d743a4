using System.Text.Json;
using System.Text.Json.Nodes;
using LLama;
using LLama.Common;
using LLama.Native;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Learning;
using SelfJudge.Modeling.Tensors;
using SelfJudge.Tests.Shared;
using LoraAdapter = SelfJudge.Modeling.Decoders.LoraAdapter;

namespace SelfJudge.Modeling.Tests.Gguf;

/// <summary>Small models of every family, and llama.cpp as the oracle.</summary>
[Collection("llama.cpp")] // one at a time: the library has global state
public abstract class GgufTests : IDisposable
{
    protected static readonly int[] Ids = TestModels.Tokens(16, 3, 256);

    protected static readonly string[] Texts = ["Once upon a time, there was a cat.", "It's 12345.67 dollars; we'LL see!\n\n- one\n- two",
        "a   b\t\tc  \n",
        "Grüße aus Köln, 你好 🙂", "for (var i = 0; i < 100; i++) {\n    sumOfAll += x[i]/2;\n}"];

    static GgufTests()
    {
        NativeLibraryConfig.All.WithLogCallback((level, text) =>
        {
            if (level == LLamaLogLevel.Error)
                Console.Error.Write(text);
        });
        NativeApi.llama_empty_call(); // loads the library, which LLamaSharp's quantizer does not do by itself
    }

    // Six layers show which ones llama.cpp gives a window, and which it does not rotate.
    public static TheoryData<string, string> Families => new()
    {
        { "llama", """{"attention_bias": true, "head_dim": 32, "tie_word_embeddings": true}""" },
        { "llama", """{"rope_scaling": {"rope_type": "linear", "factor": 4.0}}""" },
        { "llama", """
            {"rope_scaling": {"rope_type": "llama3", "factor": 8, "low_freq_factor": 1, "high_freq_factor": 4,
             "original_max_position_embeddings": 32}}
            """ },
        { "mistral", "{}" },
        { "mixtral", """{"num_local_experts": 4}""" },
        { "qwen2", """{"tie_word_embeddings": true}""" },
        { "qwen3", """{"head_dim": 32}""" },
        { "qwen3_moe", """{"num_experts": 12, "num_experts_per_tok": 3, "moe_intermediate_size": 32, "norm_topk_prob": true}""" },
        { "gemma2", """
            {"head_dim": 32, "query_pre_attn_scalar": 32, "sliding_window": 4, "attn_logit_softcapping": 2, "final_logit_softcapping": 3}
            """ },
        { "gemma2", """{"head_dim": 32, "query_pre_attn_scalar": 16, "num_hidden_layers": 46, "initializer_range": 0.05}""" },
        { "gemma3_text", """
            {"head_dim": 32, "query_pre_attn_scalar": 32, "sliding_window": 4, "rope_scaling": {"rope_type": "linear", "factor": 8.0}}
            """ },
        { "gemma3_text", """{"head_dim": 32, "query_pre_attn_scalar": 16, "num_hidden_layers": 62, "initializer_range": 0.05}""" },
        { "phi3", """{"tie_word_embeddings": true}""" },
        { "phi3", """
            {"partial_rotary_factor": 0.5, "original_max_position_embeddings": 256, "max_position_embeddings": 4096,
             "rope_scaling": {"type": "longrope", "short_factor": [1, 1.5, 2, 3], "long_factor": [4, 5, 6, 7]}}
            """ },
        { "olmo2", """{"tie_word_embeddings": true}""" },
        { "smollm3", "{}" },
        { "granite", """
            {"embedding_multiplier": 12, "residual_multiplier": 0.3, "attention_multiplier": 0.1, "logits_scaling": 2}
            """ },
    };

    public static TheoryData<string, string?> Tokenizers => new()
    {
        { "gpt2", null },
        { "llama3", null },
        { "llama", null },
        { "llama", "tokenizer.json" },
        { "tokenizers/qwen2", null },
        { "tokenizers/gpt4o", null },
        { "tokenizers/starcoder", null },
        { "tokenizers/gemma", null },
        { "tokenizers/metaspace-first", null },
        { "shared/tokenizers/gpt2", null },
        { "shared/tokenizers/llama2", null },
        { "shared/smollm2-135m-instruct/files", null },
    };

    private protected TemporaryFolder Folder { get; } = new();

    public void Dispose()
    {
        Folder.Dispose();
        GC.SuppressFinalize(this);
    }

    protected static float[] Ours(DecoderWeights weights, LoraAdapter? adapter)
    {
        using var scope = Ops.Scope();
        var (model, batch) = (TestModels.Model(weights, adapter), new ResponseBatch([(Ids[..1], Ids[1..])]));
        return TokenLogProbs.Forward(model, model.Hidden(batch.Batch), batch.Rows, batch.Targets);
    }

    protected static float[] Theirs(string file)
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
    protected DecoderWeights Model(string type, string keys, string tokenizer = "gpt2", string? leftOut = null)
    {
        var folder = Directory.CreateDirectory(Folder.In("model")).FullName;
        foreach (var file in Directory.GetFiles(TestData.Path(tokenizer), "tokenizer*").Where(file => Path.GetFileName(file) != leftOut))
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
