using SelfJudge.Abstractions;
using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Statistics;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Logs;
using SelfJudge.Runs.Stages;

namespace SelfJudge.Runs.Evaluation;

/// <summary>A yardstick's row with the scores of its two answers.</summary>
internal sealed record MeasuredRow(YardstickRow Row, double Before, double After);

/// <summary>Compares a continued run with the model that it began with, and rejects it if it has done harm.</summary>
internal sealed class LineCheck(RunFolder folder, Recipe recipe)
{
    private const double HarmfulShare = 0.2, FewestHarmed = 4;

    // The control of the distance keeps a sound run within a factor of two, and nats vary by a few.
    private const double RunawayFactor = 3, RunawayNats = 10;

    private readonly Lineage _line = Lineage.Find(folder)!;
    private readonly StageWatch _watch = StoredWatch.OfLastStage(folder, recipe);
    private readonly double? _target = recipe.KlOf(recipe.Stages[^1]);

    // It may take more than one run to get down to a new target.
    private bool StepsBackOnPurpose => _target is { } target && (_line.Kl is { } earlier
        ? target < earlier.Target || earlier.Distance > KlControl.Most * target
            && _watch.Distance!.Reached < earlier.Distance
        : recipe.Stages[^1].From != recipe.Continues!.Policy);

    /// <summary>Makes the model that a rejected run has trained its result after all.</summary>
    /// <exception cref="RunFolderException">The run was not rejected, or that model is gone.</exception>
    public static async Task Accept(RunFolder run)
    {
        if (!File.Exists(run.Result) || RunResult.Load(run.Result) is not { IsRejected: true } result)
            throw new RunFolderException($"run {run.Name} was not rejected, so there is nothing to accept");
        var recipe = run.LoadRecipe();
        if (!Directory.Exists(run.InStages(recipe.Stages[^1])))
            throw new RunFolderException($"the rejected weights of {run.Name} were pruned: make the run again");
        HandedOverModel.Write(run, recipe, recipe.Stages[^1].Name);
        await RunOutcome.Conclude(run, result with { IsRejected = false, Handover = null });
    }

    public YardstickResult Compare(string measure, IReadOnlyList<MeasuredRow> rows)
    {
        var change = rows.Count == 0 ? new(0, 0, 0) : Estimate.OfFew([.. rows.Select(row => row.After - row.Before)]);
        var result = new YardstickResult(measure, rows.Count, _line.LastSound().Name,
            ScoresOf(row => row.Before, row => row.Before!), ScoresOf(row => row.After, row => row.After!), change);
        return result with { Decline = DeclineTo(result) };

        YardstickScores ScoresOf(Func<MeasuredRow, double> score, Func<YardstickRow, Completion> answer) => new(
            rows.Select(score).DefaultIfEmpty().Average(),
            Share(row => Degeneration.Echoes(row.Prompt[^1].Content, answer(row).JudgedText())),
            Share(row => Degeneration.Loops(answer(row).JudgedText())),
            Share(row => answer(row).Finish == FinishReason.Length));

        double Share(Func<YardstickRow, bool> has) => rows.Count(row => has(row.Row)) / Math.Max(1.0, rows.Count);
    }

    /// <summary>Null if the run keeps its own model.</summary>
    /// <param name="measured">Null if the yardstick is switched off.</param>
    public HandoverResult? Reject(YardstickResult? measured) => FindHarm(measured) is not { } harm ? null
        : new(recipe.Continues!.Policy,
            $"{folder.Name} is rejected: {harm}. It hands on the model of {_line.LastSound().Name}.",
            Remedy());

    private string Remedy() => _watch switch
    {
        { Drift: not null, SelectedStep: 0 } => "Try a lower learning rate.",
        { Drift: not null } => $"'runs accept' takes its weights of step {_watch.SelectedStep} anyway.",
        _ => $"{(recipe.Batch is null ? "" : "Check this batch's answers. ")}'runs accept' takes its weights anyway.",
    };

    // The best of many scores is partly luck, so the gap must exceed a whole interval, and it rejects nothing.
    private string? DeclineTo(YardstickResult own)
    {
        var earlier = _line.Earlier.Select(run => run.Yardstick).OfType<YardstickResult>()
            .Where(other => other is { IsByOwnJudge: false, Prompts: > 0 } && other.Measure == own.Measure).ToList();
        var best = earlier.MaxBy(other => other.Before.Score);
        var usualWidth = earlier.Append(own).Average(run => run.Change.High - run.Change.Low);
        var isLower = best?.Before.Score - own.After.Score > usualWidth;
        return isLower && best!.Earlier != own.Earlier && own.Verdict == YardstickVerdict.NoClearChange
            ? $"The line has declined since {best.Earlier}, which scored {own.Text(best.Before.Score)}." : null;
    }

    private string? FindHarm(YardstickResult? measured)
    {
        if (_watch.Drift is not null)
            return "its samples have drifted";
        // A run that is its line's first to leave the reference begins at 0.
        var start = recipe.Stages[^1].From == recipe.Continues!.Policy && _line.Kl is null ? 0 : _line.Kl?.Distance;
        if (_target is { } target && _watch.Distance!.Reached is { } reached
            && reached > RunawayFactor * Math.Max(target, start ?? reached) + RunawayNats)
            return $"it has drifted to a distance of {reached:0} nats, for a target of {target}";
        if (measured is null || StepsBackOnPurpose)
            return null;
        if (measured is { IsByOwnJudge: false, Verdict: YardstickVerdict.Worse })
            return "its answers are clearly worse";
        return Rise("echoes", scores => scores.Echoes) ?? Rise("loops", scores => scores.Loops);

        string? Rise(string fault, Func<YardstickScores, double> share) =>
            share(measured.After) - share(measured.Before) >= Math.Max(HarmfulShare, FewestHarmed / measured.Prompts)
                ? $"its answers have drifted, as {fault} went {measured.Shares(share)}" : null;
    }
}
