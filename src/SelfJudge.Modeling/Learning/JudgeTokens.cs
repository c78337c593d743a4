using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Tokenizers;
using SelfJudge.Preferences.Judging;

namespace SelfJudge.Modeling.Learning;

/// <summary>Reads the judge tokens' probabilities off a model: one forward pass over what the prompts do not share, one position per
/// prompt.</summary>
public static class JudgeTokens
{
    /// <summary>p_A and p_B after each prompt, over the full vocabulary (section 3.1).</summary>
    public static JudgeProbabilities[] Probabilities(
        DecoderModel model, IReadOnlyList<EncodedJudgePrompt> prompts, CachedPrefixes? prefixes = null)
    {
        var shared = new SharedBatch([.. prompts.Select(p => (ReadOnlyMemory<int>)p.Ids)], prefixes);
        var found = model.Kernels.Probabilities(model.Logits(model.HiddenOf(shared.Batch, shared.LastRows)),
            [.. shared.Readings, .. shared.Readings], [.. prompts.Select(p => p.TokenA), .. prompts.Select(p => p.TokenB)]);
        return [.. found.Zip(found[prompts.Count..], (a, b) => new JudgeProbabilities(a, b))];
    }
}
