using SelfJudge.Abstractions;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Continuing;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Teaching;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Runs.Tests.Folders;

public sealed class RunRemovalTests : IDisposable
{
    private static readonly Recipe Plain = TestRuns.SelfJudge();

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("first")]
    [InlineData("first/")]
    [InlineData("link")]
    public void A_run_stays_until_the_one_that_continues_it_has_made_its_copies(string spelling)
    {
        var first = Write("first", Plain);
        if (spelling == "link")
        {
            Needs.SymbolicLinks();
            Directory.CreateSymbolicLink(_folder.In(spelling), first.Path);
        }
        var next = Write("next", new Continuation(first).Next(needsWinner: true) with { Data = Plain.Data });
        Assert.EndsWith("let it begin, or delete it first", Refusal(spelling));
        File.WriteAllText(next.Lineage, "");
        Assert.Null(Refusal(spelling));
    }

    [Theory]
    [InlineData("final", false, false, true)]
    [InlineData("final", true, false, false)]
    [InlineData("final", true, true, true)]
    [InlineData("final-copy", false, true, false)]
    public void A_model_stays_while_a_run_trains_from_it_or_its_adapter_stands_on_it(string model, bool isFinished,
        bool hasAdapter, bool stays)
    {
        var first = Write("first", Plain);
        Directory.CreateDirectory(Path.Combine(first.Path, "final"));
        var next = Write("next", Plain with
        {
            Model = new ModelRecipe { Path = Path.Combine(first.Path, model) },
            Stages = [Plain.Stages[0] with { Adapter = hasAdapter ? new AdapterRecipe() : null }],
        });
        if (isFinished)
            File.WriteAllText(next.Result, "");
        Assert.Equal(stays, Refusal("first") is not null);
    }

    [Theory]
    [InlineData("me", true)]
    [InlineData("oracle", false)]
    public void Only_a_persons_picks_are_saved_and_they_replace_no_file(string teacher, bool areKept)
    {
        var run = Write("run", Plain with
        {
            Judge = Plain.Judge with { Form = JudgeForm.Pointwise },
            Stages = [Plain.Stages[0] with { Teacher = new TeacherRecipe { Grader = teacher, Labels = 4 } }],
        });
        var book = new LabelBook(run);
        foreach (var id in new[] { "tie", "pick", "open" })
            book.Add(new LabelQuestion(id, TestRuns.Stage, 0, 0, true, [new Turn(Role.User, id)], [],
                [new("worse", [], 0), new("better", [], 0)]));
        book.Add(new Label("tie", [0.5, 0.5]));
        Assert.Null(KeptLabels.Save(run));

        book.Add(new Label("pick", [0, 1]));
        File.WriteAllText(_folder.In("run-labels.jsonl"), "earlier");
        Assert.Equal(areKept, KeptLabels.Save(run) is not null);
        new RunRemoval(run, keepsResult: false).Remove();
        Assert.False(Directory.Exists(run.Path));
        Assert.Equal("earlier", File.ReadAllText(_folder.In("run-labels.jsonl")));
        if (areKept)
            Assert.Matches("prompt.*pick.*chosen.*better.*rejected.*worse",
                Assert.Single(File.ReadAllLines(_folder.In("run-labels-2.jsonl"))));
    }

    private string? Refusal(string run) =>
        Record.Exception(() => new RunRemoval(new RunFolder(_folder.In(run)), keepsResult: false)) is { } refusal
            ? Assert.IsType<RunFolderException>(refusal).Message : null;

    [Theory]
    [InlineData("judge.probe.reader", true, true)]
    [InlineData("stages.0.judge", true, true)]
    [InlineData("stages.0.judge", false, true)]
    [InlineData("judge.probe.from", false, true)]
    [InlineData("judge.probe.from", true, false)]
    public void A_model_stays_in_any_role_that_a_run_still_needs(string key, bool isFinished, bool stays)
    {
        var model = Directory.CreateDirectory(Path.Combine(Write("first", Plain).Path, "final")).FullName;
        var next = Write("next", RecipeFile.With(Plain, "next", ["judge.form=probe", $"{key}='{model}'"]));
        if (isFinished)
            File.WriteAllText(next.Result, "");
        Assert.Equal(stays, Refusal("first") is not null);
    }

    private RunFolder Write(string name, Recipe recipe)
    {
        var run = new RunFolder(_folder.In(name));
        RunMarker.Claim(run, RunMarker.Run);
        File.WriteAllText(run.Recipe, RecipeFile.Render(recipe));
        _ = RecipeFile.LoadOfRun(run.Recipe); // an unreadable recipe would be passed over
        return run;
    }
}
