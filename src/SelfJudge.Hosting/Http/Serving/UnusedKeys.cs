using System.Text.Json;

namespace SelfJudge.Hosting;

/// <summary>
/// Keys of OpenAI's, vLLM's and llama.cpp's servers that are not implemented. A request may have them as long as they cannot change its
/// answer, because many clients always send their defaults.
/// </summary>
internal static class UnusedKeys
{
    // These never change an answer, or only tune a sampler that another key has to switch on.
    private static readonly string[] Ignored =
    [
        "user", "metadata", "store", "service_tier", "parallel_tool_calls", "safety_identifier", "prompt_cache_key", "request_id",
        "prediction", "cache_prompt", "id_slot", "repeat_last_n", "mirostat_tau", "mirostat_eta", "dry_base", "dry_allowed_length",
        "dry_penalty_last_n", "dry_sequence_breakers", "xtc_threshold", "dynatemp_exponent", "prompt_cache_retention", "client_metadata",
        "prompt_cache_options", "max_tool_calls",
    ];

    // The values of the other keys that ask for nothing.
    private static readonly JsonElement Neutral = JsonElement.Parse("""
        {
          "length_penalty": [1], "typical_p": [1], "top_n_sigma": [-1], "mirostat": [0], "dry_multiplier": [0],
          "xtc_probability": [0], "dynatemp_range": [0], "min_keep": [0], "min_tokens": [0], "best_of": [1], "use_beam_search": [false],
          "stop_token_ids": [[]], "bad_words": [[]], "include_stop_str_in_output": [false],
          "skip_special_tokens": [true], "echo": [false], "suffix": [""], "n_probs": [0], "timings_per_token": [false], "priority": [0],
          "tools": [[]], "tool_choice": ["none", "auto"], "functions": [[]], "function_call": ["none", "auto"], "lora": [[]],
          "grammar": [""], "modalities": [["text"]], "chat_template_kwargs": [{}], "truncation": ["disabled"],
          "background": [false], "reasoning": [{}], "top_logprobs": [0], "verbosity": ["medium"],
          "include": [[], ["reasoning.encrypted_content"]]
        }
        """);

    /// <exception cref="ApiException">A key asks for something that is not supported.</exception>
    public static void Check(IReadOnlyDictionary<string, JsonElement> keys)
    {
        foreach (var (key, value) in keys)
            if (value.ValueKind != JsonValueKind.Null && !Ignored.Contains(key) && !IsNeutral(key, value))
                throw ApiException.Invalid(key, "this key, or this value of it, is not supported: leave it out");
    }

    private static bool IsNeutral(string key, JsonElement value) =>
        Neutral.TryGetProperty(key, out var values) && values.EnumerateArray().Any(neutral => JsonElement.DeepEquals(neutral, value));
}
