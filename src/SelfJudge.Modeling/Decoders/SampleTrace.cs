using SelfJudge.Modeling.Kernels.Cpu;
using SelfJudge.Preferences.Probes;

namespace SelfJudge.Modeling.Decoders;

/// <summary>What the base model's layers computed while one answer was sampled.</summary>
/// <param name="Ids">The prompt and the answer.</param>
/// <param name="Tokens">One for each id. The samples of a prompt share the prompt's.</param>
internal sealed record SampleTrace(DecoderWeights Weights, TraceLayout Layout, int[] Ids, TokenTrace[] Tokens,
    int PromptLength)
{
    /// <summary>How many tokens a sequence begins with that are also its own.</summary>
    public int Matching(ReadOnlySpan<int> ids) => ids.CommonPrefixLength(Ids);
}

/// <summary>One token of a trace. A sample's last token has at most a log-probability.</summary>
internal sealed class TokenTrace
{
    /// <summary>
    /// The state after each of <see cref="TraceLayout.Depths"/>; null if a prefix cache had the token.
    /// </summary>
    public float[][]? States { get; set; }

    /// <summary>The keys and values of each layer that a probe reads.</summary>
    public float[][] KeysValues { get; set; } = [];

    /// <summary>Under the base model; null unless that model drew the token.</summary>
    public float? LogProb { get; set; }
}

/// <summary>What is kept of each token.</summary>
/// <param name="Depths">The numbers of layers after which states are kept, in order.</param>
/// <param name="ProbedLayers">How many layers a probe reads; 0 if the adapter changes any of them.</param>
/// <param name="BelowAdapter">How many layers lie below the adapter; null if the base model sampled.</param>
/// <param name="IsLearned">Whether an update will read the sample, after its judge.</param>
internal sealed record TraceLayout(int[] Depths, int ProbedLayers, int? BelowAdapter, bool IsLearned, long TokenBytes)
{
    /// <summary>Null if nothing could be used again.</summary>
    public static TraceLayout? Of(DecoderConfig config, int bareLayers, bool isLearned)
    {
        // Such layers pass on more than the residual stream, keys and values.
        if (config.Recurrent is not null || config.Sharing is not null || config.NumHiddenLayers < 2)
            return null;
        if (config.AttentionLayers.Any(layer => !PagedAttention.DecodesAsItReads(config.HeadsOf(layer), tokens: 1)))
            return null;
        int[] read = [.. Feature.All(config.NumHiddenLayers).Select(feature => feature.Layer).Distinct()];
        var probed = read[^1] <= bareLayers ? read[^1] : 0;
        if (bareLayers == 0 || probed == 0 && !isLearned)
            return null;
        int? belowAdapter = bareLayers < config.NumHiddenLayers ? bareLayers : null;
        int[] depths = [.. read.Where(_ => probed > 0).Append(belowAdapter ?? probed).Distinct()];
        var keys = Enumerable.Range(0, probed).Sum(layer => (long)config.HeadsOf(layer).KeyValueWidth);
        var floats = 2 * keys + (long)depths.Length * config.HiddenSize;
        return new(depths, probed, belowAdapter, isLearned, sizeof(float) * floats);
    }

    public float[]? StateOf(TokenTrace token, int depth) => token.States?[Array.IndexOf(Depths, depth)];
}
