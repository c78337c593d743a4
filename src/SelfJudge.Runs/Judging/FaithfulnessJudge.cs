using SelfJudge.Modeling.Hosting;
using SelfJudge.Modeling.Learning;
using SelfJudge.Modeling.Tokenizers;
using SelfJudge.Preferences.Faithfulness;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Runs.Models;

namespace SelfJudge.Runs.Judging;

/// <summary>
/// The faithfulness score with the model that gives its likelihoods. Shared beginnings are read once.
/// </summary>
internal sealed class FaithfulnessJudge(IModelHost host, string model, FaithfulnessScore score) : PointwiseJudge
{
    public override async Task<IReadOnlyList<Grade>> Grade(Candidates candidates, Cohort? cohort,
        CancellationToken cancellation)
    {
        if (score.Weights.Likelihood == 0 && candidates.Ids is null)
            return [.. from text in candidates.Texts
                       select score.GradeOf(score.FaultsOf(candidates.Prompt[^1].Content, text, isCutOff: false), 0)];
        var answers = candidates.Texts.Select((_, i) => Encode(candidates, i)).ToList();
        var distinct = answers.DistinctBy(KeyOf).ToList();
        var prompts = distinct.ConvertAll(ToPrompt);
        var read = await HostCalls.WithBackOff(host.Time, () => host.GradeAsync(model, prompts, cohort, cancellation),
            cancellation);
        var logProbs = distinct.Select(KeyOf).Zip(read.Select(reading => reading.LogProb)).ToDictionary();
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

    // No question follows the answer, so only the reading's log-probability means anything.
    private GradePrompt ToPrompt(ResponseSequence answer)
    {
        var positions = host.DescriptionOf(model).Config.MaxPositionEmbeddings;
        int[] ids = [.. answer.Prompt.Concat(answer.Response).TakeLast(positions)];
        return new(ids, Yes: 0, No: 1, Scored: Math.Max(1, ids.Length - answer.Response.Length)..ids.Length);
    }

    private ResponseSequence Encode(Candidates candidates, int index)
    {
        var (prompt, response) = candidates.Ids is { } ids ? (ids.Prompt, ids.Completions[index])
            : host.EncoderOf(model).EncodeAnswered(candidates.Prompt, candidates.Texts[index]);
        return new(prompt, response);
    }
}
