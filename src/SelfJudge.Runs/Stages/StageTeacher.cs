using SelfJudge.Abstractions;
using SelfJudge.Modeling.Learning;
using SelfJudge.Preferences.Feedback;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Randomness;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Templates;
using SelfJudge.Preferences.Tournaments;
using SelfJudge.Runs.Teaching;

namespace SelfJudge.Runs.Stages;

/// <summary>
/// Asks a stage's teacher about a few prompts of each step, and makes lessons of the labels. Checkpoints count the labels that are learned,
/// and labels keep their order. So a resumed stage asks for none again, and learns each one as new exactly once.
/// </summary>
internal sealed class StageTeacher : IStageTeacher
{
    private readonly StageContext _context;
    private readonly StageJudge _judge;
    private readonly TeacherRecipe _teacher;
    private readonly LabelBook _book;
    private readonly LabelChoice _choice;
    private readonly List<LabelQuestion> _questions;
    private List<Labelled> _labels;

    public StageTeacher(StageContext context, StageJudge judge)
    {
        _context = context;
        _judge = judge;
        _teacher = context.Stage.Teacher!;
        _book = new LabelBook(context.Folder);
        _choice = new LabelChoice(context.Recipe, context.Stage);
        _questions = _book.Questions().FindAll(question => question.Stage == context.Stage.Name);
        _labels = _book.Labels(_questions);
    }

    public string? Warning { get; private set; }

    private StageRecipe Stage => _context.Stage;

    public Task Begin(StageProgress progress) => _judge.Learn(_labels.Take(progress.LabelsLearned));

    public async Task<Lesson> Teach(StageProgress progress, IReadOnlyList<TripletBatch> batches, Func<string, IGrader> graders,
        CancellationToken cancellation)
    {
        var step = progress.Step + 1;
        var hasEnough = _teacher.IsPerson && new Labelling(_context.Folder, Stage, isOfProbe: false, _questions).IsComplete;
        var asked = _questions.FindAll(question => question.Step <= step);
        foreach (var question in hasEnough ? [] : _choice.Choose(step, batches, asked, i => PromptOf(step, i)))
        {
            _book.Add(question);
            _questions.Add(question);
        }
        if (_context.Recipe.TeacherOf(Stage) is { } sum)
            await Ask(sum, graders, step, cancellation);
        else
            _labels = _book.Labels(_questions);
        if (!_teacher.IsPerson && step == Stage.Steps && _labels.Count > 0 && _labels.TrueForAll(label => label.IsSkipped))
            throw new InvalidDataException($"stage {Stage.Name}: the teacher scored none of the {_labels.Count} prompts "
                + "that it was asked about: try it with 'data inspect --grader'");
        List<Labelled> earlier = [.. _labels.Take(progress.LabelsLearned)];
        List<Labelled> fresh = [.. _labels.Skip(earlier.Count).TakeWhile(labelled => labelled.Question.Step <= step)];
        // The step's samples were graded by the judge as it was before these labels.
        var trust = _judge.Trust ?? JudgeTrust.Of([.. earlier, .. fresh], progress.JudgeCheck?.Interval.Low > 0.5);
        await _judge.Learn([.. earlier, .. fresh]);
        var usesJudge = trust.IsTrusted && !_teacher.Alone;
        if (!trust.IsTrusted && !_teacher.Alone)
            Warning = $"stage {Stage.Name}: the labels do not show that the judge is better than chance. Until they do, only the "
                + "teacher's labels are learned";
        var pairs = await Task.WhenAll(fresh.Select(PairsOf));
        return new Lesson([.. pairs.SelectMany(own => own)],
            _teacher.Alone || _judge.Trust is not null ? [] : GroupsOf([.. fresh, .. Replayed(earlier, step)]),
            usesJudge ? fresh.Where(l => l.Question.Step == step).Select(l => l.Question.Index).ToHashSet()
                : [.. batches.Select(batch => batch.PromptIndex)],
            earlier.Count + fresh.Count, Lesson.FiguresOf(earlier.Count, fresh.Count, trust, usesJudge));
    }

    private IReadOnlyList<Turn> PromptOf(int step, int index) => _context.Data.PromptOf(Stage, step, index);

    private async Task Ask(GraderSum sum, Func<string, IGrader> graders, int step, CancellationToken cancellation)
    {
        var open = _questions.Where(question => question.Step == step)
            .ExceptBy(_labels.Select(labelled => labelled.Question.Id), question => question.Id).ToList();
        var scores = await Task.WhenAll(open.Select(question => sum.Score(graders, CandidatesOf(question), cancellation)));
        foreach (var (question, given) in open.Zip(scores))
        {
            _book.Add(new Label(question.Id, given.Totals));
            _labels.Add(new Labelled(question, given.Totals));
        }
    }

    // The data has the prompt with its row, which the question's file leaves out.
    private Candidates CandidatesOf(LabelQuestion question) =>
        new(PromptOf(question.Step, question.Index), [.. question.Samples.Select(sample => sample.Text)])
        {
            Ids = new SampledIds(question.PromptIds, [.. question.Samples.Select(sample => sample.Ids)]),
        };

    // The teacher's scores decide a bracket, of which the stage learns the same pairs as of any other.
    private async Task<IEnumerable<PreferencePair>> PairsOf(Labelled labelled)
    {
        var scored = labelled.Scored;
        if (scored.Count < 2)
            return [];
        var scores = new GraderScores([("teacher", 1)], [[.. scored.Select(each => (double?)each.Score)]]);
        var matches = new Matches(scores, new Candidates([], [.. scored.Select(each => each.Sample.Text)]), null, null);
        var bracket = await JudgeFeedback.Tournament(matches, Seeds.Derive(_context.Recipe.Seed, labelled.Question.Id), Stage.Triplets,
            _context.Recipe.Revision, null, CancellationToken.None);
        return TripletSelection.From(bracket, Stage.Triplets).Preferences.Select(preference =>
            new PreferencePair(labelled.Question.PromptIds, scored[preference.Chosen].Sample.Ids, scored[preference.Rejected].Sample.Ids));
    }

    private IEnumerable<Labelled> Replayed(List<Labelled> earlier, int step) =>
        CounterRandom.Permutation(earlier.Count, Seeds.Derive(Seeds.Derive(_context.Recipe.Seed, $"{Stage.Name}/replay"), step))
            .Select(i => earlier[i]).Where(labelled => labelled.Preferences.Any()).Take(_teacher.ReplayedOf(Stage.Prompts));

    // A template of a principle keeps its own meaning, so it does not learn overall labels.
    private List<GradedGroup> GroupsOf(List<Labelled> labels)
    {
        var encoder = _context.Host.EncoderOf(_context.Policy);
        var templates = _context.Recipe.TemplatesOf(Stage).Select(JudgeTemplate.ByName).Where(template => template.Principle is null);
        return [.. labels.SelectMany(labelled => templates.Select(template => GradedGroup.Of(encoder, template, labelled.Question.Prompt,
            [.. labelled.Scored.Select(each => (each.Sample.Text, each.Score))]))).OfType<GradedGroup>()];
    }
}
