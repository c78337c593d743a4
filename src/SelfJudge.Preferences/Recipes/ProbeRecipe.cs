using SelfJudge.Preferences.Probes;
using SelfJudge.Preferences.Settings;

namespace SelfJudge.Preferences.Recipes;

/// <summary>The settings of a judge whose form is the probe.</summary>
public sealed record ProbeRecipe
{
    [Setting("The folder of the model whose hidden states the probe reads. The default is the model that the run starts from.")]
    public string? Reader { get; init; }

    [Setting("A folder whose probe.json judges, in place of a new probe. 'align' takes the model's own, unless this is "
        + "set to null or the run has labels.")]
    public string? From { get; init; }

    [Setting("The weight of an answer's relevance to its prompt, where the labels' score has the weight 1. With 0, echoes, loops and empty "
        + "answers are not rejected either.", AtLeast = 0, AtMost = 100)]
    public double Relevance { get; init; } = Probe.UsualRelevance;

    [Setting("The weight of an answer's likelihood per token. The default is 0 with labels, and 0.8 without.", AtLeast = 0, AtMost = 100)]
    public double? Likelihood { get; init; }

    [Setting("The most pairs of the data that the probe learns from.", AtLeast = 0)]
    public int Pairs { get; init; } = 20_000;
}
