using SelfJudge.Abstractions;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Modeling.Learning;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Runs.Models;

namespace SelfJudge.Runs.Judging;

/// <summary>A reward model as a judge: the higher reward wins.</summary>
internal sealed class RewardJudge(IModelHost host, string model) : PointwiseJudge
{
    public override async Task<IReadOnlyList<Grade>> Grade(Candidates candidates, Cohort? cohort, CancellationToken cancellation)
    {
        var request = new RewardRequest(model, candidates.Prompt, [.. candidates.Texts.Select(text => new RewardCandidate(text, true, []))],
            cohort, [], null);
        return [.. (await Rewards(host, request, cancellation)).Select(reward => new Grade([reward]))];
    }

    public static async Task<IReadOnlyList<double>> Rewards(IModelHost host, RewardRequest request, CancellationToken cancellation)
    {
        var encoder = host.EncoderOf(request.Model);
        var turns = request.Turns;
        // Decoding and encoding again would lose a special token that was sampled.
        var asSampled = request.Tokenizer == encoder.Tokenizer.Fingerprint;
        var sequences = request.Responses.Select(r =>
        {
            if (asSampled && request.PromptIds.Length + r.Ids.Length <= encoder.MaxLength)
                return new ResponseSequence(request.PromptIds, r.Ids);
            var (prompt, response) = asSampled ? (encoder.EncodePrompt(encoder.Ending(turns)), r.Ids)
                : encoder.EncodeAnswered(turns, r.Text, r.IsComplete);
            prompt = encoder.Fit(prompt, response.Length);
            return new ResponseSequence(prompt, response[..Math.Min(response.Length, encoder.MaxLength - prompt.Length)]);
        }).ToList();
        return await HostCalls.WithBackOff(host.Time, () =>
            host.RewardsAsync(request.Model, sequences, request.Cohort, cancellation), cancellation);
    }
}
