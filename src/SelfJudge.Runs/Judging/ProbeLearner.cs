using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Probes;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Logs;

namespace SelfJudge.Runs.Judging;

/// <summary>
/// Fits a run's probe to the data's pairs and a teacher's labels, and keeps it in the run's folder. A fit depends only on its pairs, so
/// checkpoints need not hold the probe.
/// </summary>
internal sealed class ProbeLearner(ProbeReader reader, Recipe recipe, RunFolder folder, PhaseMeter phase)
{
    // Fewer held-out pairs than these can hardly tell a judge from chance.
    private const int EnoughPairs = 100;

    private readonly Lock _changing = new();
    private readonly Dictionary<(string Prompt, string Chosen, string Rejected), StateDifference> _read = [];
    private IReadOnlyList<StateDifference> _ofData = [];
    private List<StateDifference>? _fitted;
    private AnswerStates[] _samples = [];

    public Probe Probe { get; private set; } = new()
    {
        Reader = reader.Hash,
        ReaderPath = recipe.Judge.Probe.Reader ?? recipe.Model.Path,
        RelevanceWeight = recipe.Judge.Probe.Relevance,
        LikelihoodWeight = recipe.Judge.Probe.Likelihood,
    };

    public static async Task<RelevanceHead> RelevanceOf(ProbeReader reader, PhaseMeter phase)
    {
        var fit = new RelevanceFit(reader);
        await foreach (var done in fit.Run())
            if (done == 0)
                phase.Begin(RelevanceFit.Activity, RelevanceFit.Prompts);
            else
                phase.Reach(done);
        return fit.Head!;
    }

    /// <summary>Takes the probe of an earlier stage or execution. Returns whether there is one.</summary>
    /// <exception cref="CheckpointException">Its reader has changed.</exception>
    public bool Restore()
    {
        if (ProbeFile.Find(folder.Path) is not { } stored)
            return false;
        Probe = stored.Reader == Probe.Reader ? stored
            : throw new CheckpointException($"{Probe.ReaderPath} has changed since the run's probe was fitted on it: put the model back");
        return true;
    }

    public async Task ReadData(IReadOnlyList<PreferenceExample> pairs) =>
        _ofData = await phase.InBatches<PreferenceExample, StateDifference>("reading pairs for the probe", pairs, reader.Differences);

    /// <summary>Fits the data's pairs and these, in place of any given before. Calls must not overlap.</summary>
    public async Task Learn(IReadOnlyList<PreferenceExample> labelled)
    {
        static (string, string, string) KeyOf(PreferenceExample pair) => (ProbeReader.KeyOf(pair.Prompt), pair.Chosen, pair.Rejected);
        if (labelled.Where(pair => !_read.ContainsKey(KeyOf(pair))).ToList() is [_, ..] unread)
            foreach (var (pair, difference) in unread.Zip(await reader.Differences(unread)))
                _read[KeyOf(pair)] = difference;
        List<StateDifference> all = [.. _ofData, .. labelled.Select(pair => _read[KeyOf(pair)])];
        if (_fitted?.SequenceEqual(all) == true)
            return;
        var head = await Task.Run(() => ProbeFit.Of(reader.Features, all));
        Change(probe => probe with { Preference = head });
        _fitted = all;
    }

    public async Task LearnRelevance()
    {
        if (Probe.Relevance is not null && _fitted is null)
            return;
        var head = Probe.Relevance ?? await RelevanceOf(reader, phase);
        _samples = await reader.Read([.. head.Samples.Select(sample =>
            reader.Encode([new(Role.User, sample.Prompt)], sample.Answer, reader.Features))], null, CancellationToken.None);
        Change(probe => probe with { Relevance = head });
    }

    /// <summary>Measures what it learned from labels on held-out pairs; null without either.</summary>
    /// <param name="mayUseLabels">Whether few held-out pairs are joined by the labelled ones, cross-validated.</param>
    public async Task<JudgeCheck?> Measure(IReadOnlyList<PreferenceExample> pairs, bool mayUseLabels)
    {
        if (pairs.Count == 0 || Probe.Preference is not { Head: var head } learned)
            return null;
        var started = reader.Host.Time.GetTimestamp();
        var correct = await phase.InBatches<PreferenceExample, double>("judging held-out pairs", pairs, async some =>
            [.. (await reader.Read(some, head.Features)).Select(both => (1 + head.Score(both[0]).CompareTo(head.Score(both[1]))) / 2.0)]);
        var joined = mayUseLabels && pairs.Count < EnoughPairs ? learned.Pairs : 0;
        return new JudgeCheck(pairs.Count + joined, (correct.Sum() + joined * learned.Accuracy) / (pairs.Count + joined), 1, 0,
            correct.Average(right => right == 0.5 ? 1.0 : 0), reader.Host.Time.GetElapsedTime(started).TotalSeconds)
        { TrainingPairs = joined, LengthBaseline = joined > 0 ? null : JudgeMetrics.Context(pairs)[JudgeMetrics.LengthBaseline] };
    }

    // A person's labels are learned while the relevance head is still being fitted.
    private void Change(Func<Probe, Probe> change)
    {
        lock (_changing)
        {
            var changed = change(Probe);
            // Labelled pairs may differ far more than samples do, so their own spread would give relevance too much weight.
            Probe = changed.Preference is not { } learned || _samples.Length == 0 ? changed
                : changed with { Preference = learned with { Spread = RelevanceFit.SpreadOf(_samples, learned.Head.Score) } };
            if (Probe.Heads.Any())
                ProbeFile.Write(folder.Path, Probe);
            else
                File.Delete(Path.Combine(folder.Path, ProbeFile.Name));
        }
    }
}
