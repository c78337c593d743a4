using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Probes;

namespace SelfJudge.Runs.Judging;

/// <summary>What is kept of a labelled pair, to fit a probe and to review it.</summary>
internal sealed record ReadPair(StateDifference Difference, ReadAnswer Chosen, ReadAnswer Rejected)
{
    public static ReadPair Of(PreferenceExample pair, Feature[] features, AnswerStates chosen, AnswerStates rejected)
    {
        var difference = StateDifference.Of(ProbeReader.KeyOf(pair.Prompt), features, chosen, rejected);
        var ofChosen = ProbeRules.FlawsOf(pair.Prompt[^1].Content, pair.Chosen);
        var ofRejected = ProbeRules.FlawsOf(pair.Prompt[^1].Content, pair.Rejected);
        // Without a flaw the score is linear, so the difference against zero gives the same lead in a third of the
        // memory.
        if ((ofChosen | ofRejected) == Flaws.None)
        {
            var zero = new float[difference.Values[0].Length];
            chosen = chosen with { States = features.Zip(difference.Values).ToDictionary() };
            rejected = rejected with { States = features.ToDictionary(feature => feature, _ => zero) };
        }
        return new ReadPair(difference, new(chosen, ofChosen), new(rejected, ofRejected));
    }
}
