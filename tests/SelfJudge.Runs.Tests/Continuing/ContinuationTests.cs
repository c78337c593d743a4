using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Settings;
using SelfJudge.Runs.Continuing;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Models;
using SelfJudge.Tests.Shared;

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

    [Theory, InlineData(true, 6), InlineData(false, Revisions.Latest)]
    public void A_line_keeps_the_rules_of_the_program_that_began_it(bool isOld, int revision)
    {
        using var folder = new TemporaryFolder();
        var first = Begin("first", TestRuns.SelfJudge());
        if (isOld)
            File.WriteAllText(first.Origin, """{"folder": "/first", "weights": {}}""");
        var second = After(first);
        Assert.Equal(revision, second.Revision);
        Assert.Equal(revision, After(Begin("second", second)).Revision);
        Assert.Equal(7, After(Begin("raised", second with { Revision = 7 })).Revision);

        static Recipe After(RunFolder run) =>
            new Continuation(run).Next(needsWinner: true) with { Data = TestRuns.SelfJudge().Data };

        RunFolder Begin(string name, Recipe recipe)
        {
            var run = new RunFolder(Directory.CreateDirectory(folder.In(name)).FullName);
            RunOrigin.Write(run, recipe);
            return run;
        }
    }
}
