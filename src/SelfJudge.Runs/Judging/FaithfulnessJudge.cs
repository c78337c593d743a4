using SelfJudge.Modeling.Hosting;
using SelfJudge.Modeling.Learning;
using SelfJudge.Preferences.Faithfulness;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Runs.Models;

namespace SelfJudge.Runs.Judging;

/// <summary>The faithfulness score with the model that gives its likelihoods. Equal answers are read once.</summary>
internal sealed class FaithfulnessJudge(IModelHost host, string model, FaithfulnessScore score) : PointwiseJudge
{
    public override async Task<IReadOnlyList<Grade>> Grade(Candidates candidates, Cohort? cohort,
        CancellationToken cancellation)
    {
        var answers = candidates.Texts.Select((_, i) => Encode(candidates, i)).ToList();
        var distinct = answers.DistinctBy(KeyOf).ToList();
        var read = await HostCalls.WithBackOff(host.Time, () => host.LogProbsAsync(model, distinct, cancellation),
            cancellation);
        var logProbs = distinct.Select(KeyOf).Zip(read).ToDictionary();
        var ends = host.DescriptionOf(model).Config.EosTokenIds;
        return [.. answers.Zip(candidates.Texts, (answer, text) =>
        {
            var logProb = logProbs[KeyOf(answer)];
            var isCutOff = candidates.Ids is not null && !ends.Contains(answer.Response[^1]);
            var faults = score.FaultsOf(candidates.Prompt[^1].Content, text, isCutOff);
            var grade = score.GradeOf(faults, logProb / Math.Max(1, answer.Response.Length));
            return grade with { LogProb = candidates.Ids is null ? null : logProb };
        })];
    }

    private static string KeyOf(ResponseSequence answer) => string.Join(',', answer.Response);

    private ResponseSequence Encode(Candidates candidates, int index)
    {
        var (prompt, response) = candidates.Ids is { } ids ? (ids.Prompt, ids.Completions[index])
            : host.EncoderOf(model).EncodeAnswered(candidates.Prompt, candidates.Texts[index]);
        return new(prompt, response);
    }
}
