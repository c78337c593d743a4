using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Graders;

namespace SelfJudge.Runs.Judging;

/// <summary>A chat model behind an OpenAI-compatible address.</summary>
/// <param name="log">Where verdicts are stored and looked up, if they are a run's.</param>
internal sealed class EndpointKind(GraderScoreLog? log = null) : JudgeKind
{
    public override string Name => JudgeRef.Endpoint.Word;

    public override JudgeAbilities Abilities => new JudgeRef.Endpoint(new JudgeEndpoint()).Abilities;

    public override IJudge Open(JudgeRef judge) => new PairwiseJudge(ChatEndpoint.Judge(EndpointOf(judge), log));

    public override async Task Check(JudgeRef judge, IReadOnlyList<Turn> prompt)
    {
        using var opened = ChatEndpoint.Judge(EndpointOf(judge));
        await opened.Judge(prompt, "yes .", "no .", CancellationToken.None);
    }

    private static JudgeEndpoint EndpointOf(JudgeRef judge) => (judge as JudgeRef.Endpoint)?.At
        ?? throw new RecipeException($"judge {judge.Name}: describe the endpoint in judge.endpoints, and write only its name here");
}
