using SelfJudge.Abstractions;
using SelfJudge.Preferences.Faithfulness;
using SelfJudge.Preferences.Randomness;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Tasks;
using SelfJudge.Runs.Logs;

namespace SelfJudge.Grains.Prompts;

/// <summary>Draws a prompt's other samples only if its first one is doubtful, where the request allows that.</summary>
internal static class SamplingByDoubt
{
    public static async Task<SampleResponse> Sample(IGrainFactory grains, PromptRequest request,
        CancellationToken cancellation)
    {
        var replica = grains.GetGrain<IPolicyReplicaGrain>(request.PolicyHost);
        var seeds = Enumerable.Range(0, request.Samples).Select(i => Seeds.Derive(request.Seed, i)).ToArray();
        var cohort = request.Cohort?.For("sample");
        var asked = new SampleRequest(request.PolicyModel, request.Turns, seeds, request.Sampling, cohort)
        {
            Branch = request.Branch,
            Steering = request.Steering,
            Stop = request.Stop,
            // Graders are programs, which may well ask for thoughts, and get the whole text.
            SeparatesThoughts = !request.JudgeReadsThoughts && GraderSum.Parse(request.JudgeModel) is null,
        };
        if (request is not { Samples: > 1, TournamentDoubt: not null, Scoring.Weights: FaithfulnessScore judge })
            return await replica.Sample(asked, cancellation);
        var first = await replica.Sample(asked with { Seeds = [seeds[0]] }, cancellation);
        return IsEnough(request, judge, first.Completions[0]) ? first
            : await replica.Sample(asked with { Trunk = first.Completions[0] }, cancellation);
    }

    private static bool IsEnough(PromptRequest request, FaithfulnessScore judge, Completion first)
    {
        var record = request.Turns[^1].Content;
        return request.Rewriter is { } habits ? first.AsPassage(habits, habits.Format.Read(record)).IsGood
            : Review.DoubtOf(judge, PlayedSample.Of(first, null).AnswerTo(record)) < request.TournamentDoubt;
    }
}
