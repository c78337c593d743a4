using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Methods;
using SelfJudge.Runs.Logs;

namespace SelfJudge.Runs.Stages;

/// <summary>
/// Follows what a policy's samples look like, and notices when they run away from those of the stage's first steps. A policy that has found
/// a way to cheat its judge shows it here, whatever the judge says. It reads only logged figures, so a resumed stage decides the same.
/// </summary>
/// <param name="line">What earlier runs have seen; null if the stage is watched by itself.</param>
internal sealed class DriftWatch(StageRecipe stage, DriftState? line = null)
{
    public const string Echoes = "completions/echo_ratio", Loops = "completions/loop_ratio", Variety = "completions/distinct_ratio";

    public const string Relevance = "completions/relevance", Alike = "completions/same_opening_ratio";

    private const string Length = "completions/mean_length";

    private const int PromptsOfWindow = DriftState.PromptsOfWindow, FewestSteps = 2;

    // Samples count as sound while every sign has gone less than this share of the way to its limit.
    private const double SoundShare = 0.5;

    private static readonly DriftSign[] Signs =
    [
        new(Echoes, "share of echoes", "a rise of at most 0.1", (first, now) => (now - first) / 0.1),
        new(Loops, "share of loops", "a rise of at most 0.15", (first, now) => (now - first) / 0.15),
        new(Length, "mean length", "half to twice the first", (first, now) => Math.Abs(Math.Log2(now / first))),
        new(Variety, "share of distinct samples", "at least 0.6 of the first", (first, now) => (1 - now / first) / 0.4),
    ];

    // Logged from revision 4 on. A first relevance below 2 counts as 2, or noise would raise alarms.
    // Answers that would fit any prompt keep about half of it.
    private static readonly DriftSign[] OfPrompts =
    [
        new(Relevance, "relevance to the prompts", "at least 0.7 of the first", (first, now) => (first - now) / Math.Max(2, first) / 0.3),
        new(Alike, "share of equal openings", "a rise of at most 0.5", (first, now) => (now - first) / 0.5),
    ];

    // The other signs change with a batch's topics.
    private static readonly DriftSign[] OfLine = [.. Signs.Where(sign => sign.Metric != Length)];

    private readonly int _window = Math.Max(FewestSteps, (PromptsOfWindow + stage.Prompts - 1) / Math.Max(1, stage.Prompts));
    private readonly Queue<MetricsRow> _recent = new();
    private double[]? _first;
    private DriftState? _line = line;

    /// <summary>The last step with a checkpoint at which the samples were sound; null during the first steps.</summary>
    public int? SoundStep { get; private set; } = line is null ? null : 0;

    /// <summary>The first sign that passed its limit; null if none has.</summary>
    public Drift? Alarm { get; private set; }

    /// <summary>Each sign where it had gone furthest; empty during the first steps.</summary>
    public IReadOnlyList<Drift> Furthest { get; private set; } = [];

    public static DriftWatch After(StageRecipe stage, IEnumerable<MetricsRow> steps)
    {
        var watch = new DriftWatch(stage);
        foreach (var step in steps)
            watch.Add(step);
        return watch;
    }

    /// <summary>A line's state after one more step.</summary>
    public static DriftState Carry(DriftState state, MetricsRow step, int prompts) => !HasSigns(step) ? state
        : state.After(new(prompts, OfLine.ToDictionary(sign => sign.Metric, sign => step.Values[sign.Metric])));

    /// <param name="prompts">How many the step had, if not the stage's number.</param>
    public void Add(MetricsRow step, int? prompts = null)
    {
        if (!HasSigns(step))
            return;
        var wasFilling = _first is null;
        var drifts = WithinStage(step);
        _line = _line is null ? null : Carry(_line, step, prompts ?? stage.Prompts);
        if (_line is { Baseline: { } baseline } state)
            drifts = [.. OfLine.Select(s => new Drift(step.StageStep, s, baseline[s.Metric], state.MeanOf(s.Metric)))
                .UnionBy(drifts, drift => drift.Sign)];
        // The samples of a task are meant to agree in the end.
        drifts.RemoveAll(drift => stage.Replay > 0 && drift.Sign.Metric == Variety);
        Furthest = [.. Furthest.Concat(drifts).GroupBy(drift => drift.Sign, (_, all) => all.MaxBy(d => d.Extent)!)];
        Alarm ??= drifts.Where(d => d.IsBeyondLimit).MaxBy(d => d.Extent);
        // Until the stage has filled a window, sound samples of earlier runs may hide what it has done.
        var isKept = _first is not null && (wasFilling || step.StageStep % stage.CheckpointEvery == 0);
        if (Alarm is null && isKept && drifts.TrueForAll(d => d.Extent < SoundShare))
            SoundStep = step.StageStep;
    }

    private static bool HasSigns(MetricsRow step) => Array.TrueForAll(Signs, s => step.Values.ContainsKey(s.Metric));

    private List<Drift> WithinStage(MetricsRow step)
    {
        _recent.Enqueue(step);
        if (_recent.Count > _window)
            _recent.Dequeue();
        if (_recent.Count < _window)
            return [];
        DriftSign[] signs = [.. Signs, .. OfPrompts.Where(sign => _recent.All(row => row.Values.ContainsKey(sign.Metric)))];
        var means = Array.ConvertAll(signs, sign => _recent.Average(row => row.Values[sign.Metric]));
        if (_first is null)
        {
            _first = means;
            return [];
        }
        // A probe's labels can end and begin the watch on relevance. A sign without a first value is not followed.
        List<Drift> drifts = [.. signs.Take(_first.Length).Select((sign, i) => new Drift(step.StageStep, sign, _first[i], means[i]))];
        // Shorter or longer answers may be just what a user's grader or labels ask for.
        if (step.Values.ContainsKey(GraderScores.Unscored) || step.Values.ContainsKey(KlControl.Kl))
            drifts.RemoveAll(drift => drift.Sign.Metric == Length);
        return drifts;
    }
}

/// <summary>A figure of the samples that must stay near its first value.</summary>
/// <param name="Extent">From the first and the present value, the share of the way to the limit.</param>
internal sealed record DriftSign(string Metric, string Name, string Healthy, Func<double, double, double> Extent);

/// <summary>Where a sign stood at a step.</summary>
internal sealed record Drift(int Step, DriftSign Sign, double First, double Now)
{
    public double Extent => Sign.Extent(First, Now);

    public bool IsBeyondLimit => Extent > 1;

    public override string ToString() => $"the {Sign.Name} went from {First:0.00} to {Now:0.00}";
}
