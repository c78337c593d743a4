using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Graders;

namespace SelfJudge.Runs.Teaching;

/// <summary>Samples of one prompt that a teacher is asked about: a line of <c>questions.jsonl</c>.</summary>
/// <param name="Index">The prompt's place in its step.</param>
/// <param name="IsRandom">Whether it was drawn without regard to the judge, so that it can measure the judge.</param>
internal sealed record LabelQuestion(string Id, string Stage, int Step, int Index, bool IsRandom, IReadOnlyList<Turn> Prompt,
    int[] PromptIds, IReadOnlyList<AskedSample> Samples);

/// <param name="Grade">What the judge gave it before it could learn the label; 0 if a person teaches a probe.</param>
internal sealed record AskedSample(string Text, int[] Ids, double Grade);

/// <summary>A teacher's verdict: a line of <c>labels.jsonl</c>.</summary>
/// <param name="Scores">One for each sample. A person's pick is 1 against 0, a skip has nulls, and an empty list takes the label
/// back.</param>
internal sealed record Label(string Id, IReadOnlyList<double?> Scores);

/// <summary>A question with its label.</summary>
internal sealed record Labelled(LabelQuestion Question, IReadOnlyList<double?> Scores)
{
    /// <summary>The samples that have a score.</summary>
    public List<(AskedSample Sample, double Score)> Scored =>
        [.. Question.Samples.Zip(Scores).Where(pair => pair.Second is not null).Select(pair => (pair.First, pair.Second!.Value))];

    /// <summary>Every two samples that the teacher tells apart.</summary>
    public IEnumerable<(AskedSample Better, AskedSample Worse)> Preferences =>
        from better in Scored from worse in Scored where better.Score > worse.Score select (better.Sample, worse.Sample);

    public IEnumerable<PreferenceExample> Pairs =>
        Preferences.Select(pair => new PreferenceExample(Question.Prompt, pair.Better.Text, pair.Worse.Text));

    public bool IsSkipped => Scores.All(score => score is null);

    /// <summary>The share of those that the judge had in the same order; null if there are none.</summary>
    public double? JudgeAccuracy => Preferences.Average(pair => (double?)(1 + pair.Better.Grade.CompareTo(pair.Worse.Grade)) / 2);
}

/// <summary>What a run asked its teachers, and what they said. The trainer and the label page share it in the run's folder.</summary>
internal sealed class LabelBook(RunFolder folder)
{
    private readonly AppendedRows<LabelQuestion> _questions = new(folder.Questions);
    private readonly AppendedRows<Label> _labels = new(folder.Labels);

    public List<LabelQuestion> Questions() => [.. _questions.Read().DistinctBy(question => question.Id)];

    /// <summary>The labelled ones of some questions, in the order of labelling. The first label counts until it is taken back.</summary>
    public List<Labelled> Labels(IEnumerable<LabelQuestion> questions)
    {
        var byId = questions.ToDictionary(question => question.Id);
        var labels = new OrderedDictionary<string, Labelled>();
        foreach (var (id, scores) in _labels.Read())
            if (scores.Count == 0)
                labels.Remove(id);
            else if (byId.GetValueOrDefault(id)?.Samples.Count == scores.Count)
                labels.TryAdd(id, new Labelled(byId[id], scores));
        return [.. labels.Values];
    }

    /// <summary>Those of some questions that have no label yet.</summary>
    public List<LabelQuestion> Open(IReadOnlyList<LabelQuestion> questions) =>
        [.. questions.ExceptBy(Labels(questions).Select(labelled => labelled.Question.Id), question => question.Id)];

    /// <summary>All labels as preference pairs.</summary>
    public IEnumerable<PreferenceExample> Pairs() => Labels(Questions()).SelectMany(labelled => labelled.Pairs);

    public void Add(LabelQuestion question) => _questions.Append(question, toDisk: true);

    public void Add(Label label) => _labels.Append(label, toDisk: true);
}
