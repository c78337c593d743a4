using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Statistics;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Teaching;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Runs.Tests.Teaching;

public sealed class LabellingTests : IDisposable
{
    private static readonly StageRecipe Stage =
        TestRuns.SelfJudge().Stages[0] with { Steps = 4, Teacher = new TeacherRecipe { Grader = "me", Labels = 10 } };

    private readonly TemporaryFolder _folder = new();

    private RunFolder Run => new(_folder.Path);

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(true, 2)]
    [InlineData(false, 3)]
    public void Labelling_can_end_once_an_answer_is_preferred_and_loses_no_label(bool isOfProbe, int given)
    {
        var book = new LabelBook(Run);
        Labelling Read() => new(Run, Stage, isOfProbe, book.Questions());
        foreach (var id in new[] { "tie", "skip", "pick", "open" })
            book.Add(new LabelQuestion(id, Stage.Name, 0, 0, true, [], [], [new("a", [], 0), new("b", [], 0)]));
        book.Add(new Label("tie", [0.5, 0.5]));
        book.Add(new Label("skip", [null, null]));
        Assert.Throws<InvalidDataException>(() => Read().EndAt(1));
        Assert.Equal((5, 10), (Read().NeededFor(2), Read().NeededFor(3)));

        book.Add(new Label("pick", [1, 0]));
        Read().EndAt(1);
        Assert.Equal((true, given, 1), (Read().IsComplete, Read().NeededFor(3), Read().Picks));
        Assert.Equal(isOfProbe, Record.Exception(() => Read().EndAt(11)) is null);
    }

    [Theory]
    [InlineData(10, 1.0, 0, false)]
    [InlineData(24, 1.0, 0, true)]
    [InlineData(30, 0.8, 0, false)]
    [InlineData(50, 0.8, 0, true)]
    [InlineData(50, 0.8, 0.003, false)]
    [InlineData(90, 0.5, 0, false)]
    public void Labels_are_enough_when_a_proven_judge_gains_no_more(int picks, double agreement, double slope, bool isEnough)
    {
        var curve = new LearningCurve(Run, Stage.Name);
        for (var pick = 1; pick <= picks; pick++)
            curve.Add(pick, agreement - slope * (picks - pick));
        var accuracy = Estimate.OfShare(agreement, picks);
        Assert.Equal(isEnough, curve.HasLevelledOff(picks, new JudgeTrust(accuracy, picks, accuracy.Low > 0.5)));
    }
}
