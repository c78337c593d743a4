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
    private readonly bool _isReviewed = recipe.Rules.ReviewsProbe;

    // Null stands for a pair that the reader cannot tell apart.
    private readonly Dictionary<UInt128, ReadPair?> _read = [];
    private List<ReadPair> _ofData = [];
    private List<ReadPair>? _fitted;
    private List<ReviewedPair> _reviewed = [];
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

    /// <summary>Takes the probe of an earlier stage or execution. Returns whether it has learned the data.</summary>
    /// <exception cref="CheckpointException">Its reader has changed.</exception>
    public bool Restore()
    {
        if (ProbeFile.Find(folder.Path) is not { } stored)
            return false;
        Probe = stored.Reader == Probe.Reader ? stored
            : throw new CheckpointException($"{Probe.ReaderPath} has changed since the run's probe was fitted on it: put the model back");
        // The review that follows the relevance head needs the pairs again.
        return !_isReviewed || !Probe.LacksRelevance;
    }

    /// <exception cref="DataException">It can read none of the pairs.</exception>
    public async Task ReadData(IReadOnlyList<PreferenceExample> pairs)
    {
        var read = await phase.InBatches<PreferenceExample, ReadPair?>("reading pairs for the probe", pairs, Read);
        _ofData = [.. read.OfType<ReadPair>()];
        if (_ofData.Count == 0 && pairs.Count > 0)
            throw new DataException($"the probe reads {reader.Encoder.MaxLength:N0} tokens, and within them the two answers "
                + "of every pair are the same: raise model.max_length, or take shorter answers");
        Probe = Probe with { UnreadPairs = pairs.Count - _ofData.Count };
    }

    /// <summary>Fits the data's pairs and these, in place of any given before. Calls must not overlap.</summary>
    public async Task Learn(IReadOnlyList<PreferenceExample> labelled)
    {
        List<ReadPair> all = [.. _ofData, .. (await Read(labelled)).OfType<ReadPair>()];
        if (_fitted?.SequenceEqual(all) == true)
            return;
        // Copies stay in the fit, because a source's weight makes them. They are no further evidence.
        var (head, margins) = await Task.Run(() => ProbeFit.WithMargins(reader.Features, all.ConvertAll(pair => pair.Difference)));
        lock (_changing)
        {
            _reviewed = [.. all.Distinct().Select(pair => new ReviewedPair(pair.Chosen, pair.Rejected, margins[pair.Difference]))];
            Change(probe => probe with { Preference = head });
        }
        _fitted = all;
    }

    public async Task LearnRelevance()
    {
        var isUnused = _isReviewed && Probe is { Relevance: null, LacksRelevance: false };
        if (isUnused || _samples.Length > 0 || Probe.Relevance is not null && _fitted is null)
            return;
        var head = Probe.Relevance ?? await RelevanceOf(reader, phase);
        _samples = await reader.Read([.. head.Samples.Select(sample =>
            reader.Encode([new(Role.User, sample.Prompt)], sample.Answer, reader.Features))], null, CancellationToken.None);
        Change(probe => probe with { Relevance = head });
    }

    /// <summary>The held-out pairs that are evidence.</summary>
    public IReadOnlyList<PreferenceExample> Measurable(IReadOnlyList<PreferenceExample> pairs) =>
        _isReviewed ? [.. pairs.DistinctBy(PairCensus.KeyOf).Where(reader.TellsApart)] : pairs;

    /// <summary>Measures what it learned from labels on held-out pairs; null without either.</summary>
    /// <param name="mayUseLabels">Whether few held-out pairs are joined by the labelled ones, cross-validated.</param>
    public async Task<JudgeCheck?> Measure(IReadOnlyList<PreferenceExample> pairs, bool mayUseLabels)
    {
        if (Probe.Preference is null || pairs.Count == 0 && !(_isReviewed && mayUseLabels))
            return null;
        if (_isReviewed)
            await LearnRelevance();
        var learned = Probe.Preference;
        var started = reader.Host.Time.GetTimestamp();
        var correct = await phase.InBatches<PreferenceExample, (double Whole, double Alone)>(
            "judging held-out pairs", pairs, Credits);
        var joined = mayUseLabels && pairs.Count < EnoughPairs ? learned.Pairs : 0;
        var count = pairs.Count + joined;
        var whole = (correct.Sum(right => right.Whole) + joined * learned.Accuracy) / count;
        var alone = (correct.Sum(right => right.Alone) + joined * learned.AccuracyAlone) / count;
        var ties = correct.DefaultIfEmpty().Average(right => right.Whole == 0.5 ? 1.0 : 0);
        return new JudgeCheck(count, whole, 1, 0, ties, reader.Host.Time.GetElapsedTime(started).TotalSeconds)
        {
            TrainingPairs = joined,
            LengthBaseline = joined > 0 ? null : JudgeMetrics.Context(pairs)[JudgeMetrics.LengthBaseline],
            PreferenceAccuracy = JudgeCheck.PassingHead(whole, alone, count),
        };
    }

    private async Task<IReadOnlyList<ReadPair?>> Read(IReadOnlyList<PreferenceExample> pairs)
    {
        var fresh = pairs.DistinctBy(PairCensus.KeyOf).Where(pair => !_read.ContainsKey(PairCensus.KeyOf(pair))).ToList();
        if (fresh.FindAll(pair => !_isReviewed || reader.TellsApart(pair)) is [_, ..] readable)
            foreach (var (pair, read) in readable.Zip(await reader.ReadPairs(readable, _isReviewed && Probe.LikelihoodWeight > 0)))
                _read[PairCensus.KeyOf(pair)] = read;
        fresh.ForEach(pair => _read.TryAdd(PairCensus.KeyOf(pair), null));
        return [.. pairs.Select(pair => _read[PairCensus.KeyOf(pair)])];
    }

    // 1 for each pair that the probe or its preference head gets right, and a half for a tie.
    private async Task<IReadOnlyList<(double Whole, double Alone)>> Credits(IReadOnlyList<PreferenceExample> pairs)
    {
        var probe = _isReviewed ? Probe : Probe with { Relevance = null, RelevanceWeight = 0 };
        var states = await reader.Read(pairs, [.. probe.Heads.SelectMany(head => head.Features).Distinct()], probe.Likelihood > 0);
        return [.. pairs.Zip(states, (pair, both) =>
        {
            double Score(string answer, AnswerStates own) => probe.GradeOf(pair.Prompt[^1].Content, answer, own).Values[0];
            static double Credit(double chosen, double rejected) => (1 + chosen.CompareTo(rejected)) / 2.0;
            var head = probe.Preference!.Head;
            return (Credit(Score(pair.Chosen, both[0]), Score(pair.Rejected, both[1])),
                Credit(head.Score(both[0]), head.Score(both[1])));
        })];
    }

    // A person's labels are learned while the relevance head is still being fitted.
    private void Change(Func<Probe, Probe> change)
    {
        lock (_changing)
        {
            var changed = change(Probe);
            // Labelled pairs may differ far more than samples do, so their own spread would give relevance too much weight.
            if (changed.Preference is { } learned && _samples.Length > 0)
                changed = changed with { Preference = learned with { Spread = RelevanceFit.SpreadOf(_samples, learned.Head.Score) } };
            Probe = _isReviewed ? ProbeReview.Of(changed.WithLatestRules(), _reviewed) : changed;
            if (Probe.Heads.Any())
                ProbeFile.Write(folder.Path, Probe);
            else
                File.Delete(Path.Combine(folder.Path, ProbeFile.Name));
        }
    }
}
