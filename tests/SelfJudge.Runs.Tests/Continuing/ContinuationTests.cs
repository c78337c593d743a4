using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Continuing;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Models;

namespace SelfJudge.Runs.Tests.Continuing;

public sealed class ContinuationTests
{
    [Fact]
    public void A_random_reference_stays_the_same()
    {
        var run = new RunFolder(Directory.CreateTempSubdirectory().FullName);
        File.WriteAllLines(run.Recipe,
            ["data: {world_pairs: 9}", "stages: [{name: S, method: self-judge, steps: 1, prompts: 1, learning_rate: 1}]"]);
        var continuation = new Continuation(run);
        Directory.Delete(run.Path, recursive: true);
        var next = continuation.Next(needsWinner: true);
        Assert.Equal(RunModels.Chain("", continuation.Earlier, run, null)[0].Initial,
            RunModels.Chain("", next, run, null)[0].Initial);
        Assert.Throws<RecipeException>(() => continuation.Check(next with { Seed = 7 }));
    }
}
