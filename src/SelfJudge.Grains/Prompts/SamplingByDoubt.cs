using SelfJudge.Abstractions;
using SelfJudge.Preferences.Faithfulness;
using SelfJudge.Preferences.Tasks;
using SelfJudge.Runs.Logs;

namespace SelfJudge.Grains.Prompts;

/// <summary>Draws a prompt's other samples only if its first one is doubtful, where the request allows that.</summary>
internal static class SamplingByDoubt
{
    public static async Task<SampleResponse> Sample(PromptRequest request, SampleRequest asked,
        Func<SampleRequest, Task<SampleResponse>> sample)
    {
        if (request is not { Samples: > 1, TournamentDoubt: { } least, Scoring.Weights: FaithfulnessScore judge })
            return await sample(asked);
        var first = await sample(asked with { Seeds = [asked.Seeds[0]] });
        var answer = PlayedSample.Of(first.Completions[0], null).AnswerTo(request.Turns[^1].Content);
        return Review.DoubtOf(judge, answer) < least ? first
            : await sample(asked with { Trunk = first.Completions[0] });
    }
}
