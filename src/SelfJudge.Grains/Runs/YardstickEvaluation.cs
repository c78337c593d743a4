using SelfJudge.Abstractions;
using SelfJudge.Grains.Judging;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Evaluation;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Judging;
using SelfJudge.Runs.Logs;
using SelfJudge.Runs.Worlds;

namespace SelfJudge.Grains.Runs;

/// <summary>Has a continued run without a task answer its line's held-out prompts, and scores the answers.</summary>
internal sealed class YardstickEvaluation(string runId, RunRequest request, Recipe recipe, EvaluationHosts hosts,
    IGrainFactory grains, PhaseMeter phase)
{
    private readonly RunFolder _folder = new(request.Folder);

    private JudgeRef Judge => recipe.JudgeOf(recipe.Stages[^1]) is var judge && judge is not JudgeRef.Policy ? judge
        : new JudgeRef.Stage(recipe.Continues!.Policy);

    public async Task<YardstickResult> Run(IReadOnlyList<JudgeKind> kinds)
    {
        var yardstick = Yardstick.Find(_folder) ?? new(recipe.Sampling, []);
        var before = await Answer(recipe.Continues!.Policy, yardstick, row => row.Before);
        var after = await Answer(recipe.Stages[^1].Name, yardstick, _ => null);
        List<YardstickRow> rows =
            [.. yardstick.Rows.Select((row, i) => row with { Before = before[i], After = after[i] })];
        (yardstick with { Rows = rows }).Write(_folder);

        var check = new LineCheck(_folder, recipe);
        var isGraded = Judge.Kind == GraderSum.Kind;
        if (yardstick.HasOracle && !isGraded)
            return check.Compare("oracle", rows.ConvertAll(ByOracle));
        var judge = await Open(kinds);
        using var opened = judge as IDisposable;
        phase.Begin("yardstick", rows.Count);
        var scored = await FirstFailure.Cancels(stop =>
            rows.Select(row => phase.Count(isGraded ? ByGrader(judge, row, stop) : ByJudge(judge, row, stop))));
        return check.Compare(isGraded ? "grader" : YardstickResult.OwnJudge, [.. scored.OfType<MeasuredRow>()]);
    }

    private static MeasuredRow ByOracle(YardstickRow row)
    {
        var score = WorldGateway.ScorerOf(row.Prompt[^1].Content)!;
        return new(row, score(row.Before!.Text), score(row.After!.Text));
    }

    private static async Task<MeasuredRow?> ByGrader(IJudge judge, YardstickRow row, CancellationToken cancellation)
    {
        var both = new Candidates(row.WithRow(), [row.Before!.GradedText(), row.After!.GradedText()])
        {
            Ids = new([], [row.Before.Ids, row.After.Ids]),
        };
        var grades = (await judge.Compare(both, [(0, 1)], null, cancellation)).Grades!;
        return grades.Any(grade => grade.IsMissing) ? null : new(row, grades[0].Values[0], grades[1].Values[0]);
    }

    // A win counts 1 and a tie half, so the earlier model stands at one half.
    private static async Task<MeasuredRow?> ByJudge(IJudge judge, YardstickRow row, CancellationToken cancellation)
    {
        var both = new Candidates(row.Prompt, [row.Before!.JudgedText(), row.After!.JudgedText()]);
        var verdict = (await judge.Compare(both, [(0, 1)], null, cancellation)).OfTwo.Verdict;
        return verdict is null ? null : new(row, 0.5, verdict.Winner switch { 1 => 0, 2 => 1, _ => 0.5 });
    }

    private async Task<IJudge> Open(IReadOnlyList<JudgeKind> kinds)
    {
        if (Judge.Kind is not null)
            return JudgeKind.Of(Judge, kinds).Open(Judge);
        var stage = recipe.Stages[^1];
        var loaded = await RunComparison.Load(Judge, stage.Name, runId, request, grains);
        var probe = recipe.IsProbed(stage) ? ProbeFile.Find(request.Folder) : null;
        return new RemoteJudge(grains, loaded.Host, loaded.Id, recipe.TemplatesOf(stage), probe);
    }

    private async Task<Completion[]> Answer(string model, Yardstick yardstick, Func<YardstickRow, Completion?> stored)
    {
        var rows = yardstick.Rows;
        if (rows.TrueForAll(row => stored(row) is not null))
            return [.. rows.Select(row => stored(row)!)];
        var loaded = await hosts.Load(model);
        phase.Begin($"answers of {model}", rows.Count);
        return await FirstFailure.Cancels(stop => rows.Select((row, i) => phase.Count(Ask(row, i, stop))));

        async Task<Completion> Ask(YardstickRow row, int place, CancellationToken cancellation)
        {
            var (host, ids) = loaded[place % loaded.Count];
            var asked = new SampleRequest(ids[0], row.Prompt, [row.Seed], yardstick.Sampling, null)
            {
                SeparatesThoughts = true,
            };
            return (await grains.GetGrain<IPolicyReplicaGrain>(host).Sample(asked, cancellation)).Completions[0];
        }
    }
}
