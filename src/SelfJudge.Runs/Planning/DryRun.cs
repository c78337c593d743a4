using SelfJudge.Modeling.Hosting;
using SelfJudge.Modeling.Learning;
using SelfJudge.Modeling.Learning.Objectives;
using SelfJudge.Modeling.Planning;
using SelfJudge.Modeling.Sampling;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Judging;
using SelfJudge.Runs.Models;
using SelfJudge.Runs.Stages;

namespace SelfJudge.Runs.Planning;

/// <summary>
/// Runs the longest step of a stage, and a typical one, on the actual model and host at learning rate 0. If the stage starts from an
/// earlier one, the untrained model stands in for that stage's result, which has the same shape. It writes nothing.
/// </summary>
internal sealed class DryRun(Recipe recipe, StageRecipe stage, TrainingData data, ModelHost host, CancellationToken cancellation)
{
    private const int TypicalSteps = 2;

    private readonly Rehearsal _rehearsal = new(recipe, host, cancellation);
    private double _sampling, _judging, _training;
    private int _batches;

    /// <summary>The memory of the process before any dry run, with LibTorch loaded; null if the system does not report it.</summary>
    public static long? Baseline(ModelHostOptions options)
    {
        using var host = new ModelHost(options);
        GC.Collect();
        return ProcessMemory.Resident;
    }

    /// <param name="baseline">The memory from which growth is counted.</param>
    public static async Task<StageMeasurement> Measure(Recipe recipe, StageRecipe stage, TrainingData data, ModelHostOptions options,
        long? baseline, CancellationToken cancellation)
    {
        GC.Collect();
        var isCounted = ProcessMemory.ResetPeak();
        using var host = new ModelHost(options);
        return await new DryRun(recipe, stage, data, host, cancellation).Measure(baseline, isCounted);
    }

    private async Task<StageMeasurement> Measure(long? baseline, bool isCounted)
    {
        await _rehearsal.Load();
        var initial = await Stand(stage.From);
        await using var training = await _rehearsal.Open(stage, initial);
        var longest = new LongestStep(recipe, stage, data, host.EncoderOf(training.Policy));
        await (longest.IsOnPrompts ? OnPrompts(training, initial, longest.Prompts(), toTheEnd: true) : Train(training, longest.Material()));
        _ = await training.SnapshotAsync(); // what a checkpoint takes
        var peak = isCounted ? ProcessMemory.Peak : null;
        (_sampling, _judging, _training) = (0, 0, 0);
        for (var step = 0; step < TypicalSteps; step++)
            await (longest.IsOnPrompts ? OnPrompts(training, initial, PromptsOf(step), toTheEnd: false)
                : Train(training, longest.Typical.Material(step)));
        return new StageMeasurement(peak, peak - baseline, (_sampling + _judging + _training) / TypicalSteps, _sampling / TypicalSteps,
            _judging / TypicalSteps, _training / TypicalSteps);
    }

    private List<IReadOnlyList<Turn>> PromptsOf(int step) =>
        [.. Enumerable.Range(0, stage.Prompts).Select(i => data.Prompt((long)step * stage.Prompts + i))];

    // Samples, judges and trains on the result. With toTheEnd, every answer is padded to its maximal length.
    private async Task OnPrompts(IPolicyTraining training, string initial, IReadOnlyList<IReadOnlyList<Turn>> prompts, bool toTheEnd)
    {
        var encoder = host.EncoderOf(training.Policy);
        var policy = stage.Spec.IsOnPolicy ? training.Policy : initial;
        var asked = prompts.Select((p, i) => _rehearsal.Prompt(p, i, stage.Samples)).ToList();
        var batch = $"{Rehearsal.Run}/{_batches++}";
        var started = host.Time.GetTimestamp();
        var sampled = await Task.WhenAll(asked.Select((p, i) => BranchedSampling.Sample(p, stage.Branch, new Cohort(batch, asked.Count, i),
            (prompt, cohort) => host.SampleAsync(policy, prompt, cohort, cancellation))));
        _sampling += host.Time.GetElapsedTime(started).TotalSeconds;
        var answers = sampled.Select((completions, i) =>
            completions.Select(c => toTheEnd ? Lengthened(c.Ids, Room(asked[i])) : c.Ids).ToArray()).ToList();
        var feedback = await FeedbackModel(training, initial);
        var sequences = answers.SelectMany((all, i) => all.Select(ids => new ResponseSequence(asked[i].Prompt, ids))).ToList();
        started = host.Time.GetTimestamp();
        if (feedback is not null && host.DescriptionOf(feedback).HasScalarHead)
            await host.RewardsAsync(feedback, sequences, null, cancellation);
        else if (feedback is not null)
            await _rehearsal.Judge(stage, feedback, answers.SelectMany((all, i) => Compared([.. all.Select(encoder.Tokenizer.Decode)])
                .Select(c => new PairToJudge(prompts[i], c.First, c.Second))));
        if (stage.Prior is { IsUsed: true, Of: PriorModel.Reference })
            await host.LogProbsAsync(initial, sequences, cancellation);
        _judging += host.Time.GetElapsedTime(started).TotalSeconds;
        await Train(training, StepMaterial.AsIfJudged(recipe, stage,
            [.. asked.Zip(answers, (a, ids) => (a.Prompt, (IReadOnlyList<int[]>)ids))], onlyLongest: toTheEnd));
    }

    // As many pairs as a bracket or statistical rejection sampling judges, or each against a blank response.
    private IEnumerable<(string First, string Second)> Compared(string[] texts) => stage.Spec.IsRewarded ? texts.Select(t => (t, ""))
        : Enumerable.Range(1, texts.Length - 1).SelectMany(apart => texts.Zip(texts.Skip(apart)))
            .Take(stage.Spec.ComparisonsOfPrompt(stage));

    private async Task Train(IPolicyTraining training, StepMaterial material)
    {
        if (StepObjectives.Of(stage, material) is not { } objective)
            return;
        var started = host.Time.GetTimestamp();
        if (stage.Optimizer.Shards > 1 && objective is PreferenceObjective step)
            objective = await StepShards.Gather(step, stage.Optimizer.Shards, training.GradientAsync, []);
        await training.StepAsync(objective, 0);
        _training += host.Time.GetElapsedTime(started).TotalSeconds;
    }

    // Null if the judge is not a model: the oracle takes no time, and a plan does not call endpoints.
    private async Task<string?> FeedbackModel(IPolicyTraining training, string initial)
    {
        var judge = recipe.JudgeOf(stage);
        if (judge is JudgeRef.Stage of)
            return of.Of == stage.From ? initial : await Stand(of.Of);
        var source = JudgeCatalog.Of(judge, Rehearsal.Run, recipe, new RunFolder("."), training.Policy);
        await RunModels.Load(host, source.Models, recipe);
        return source.IsModel ? source.Id : null;
    }

    private async Task<string> Stand(string? earlier)
    {
        if (earlier is null || host.Status.Models.Contains(RunModels.IdOf(Rehearsal.Run, earlier)))
            return RunModels.IdOf(Rehearsal.Run, earlier);
        var made = recipe.StageNamed(earlier);
        await using var training = await _rehearsal.Open(made, await Stand(made.From));
        return training.Policy;
    }

    private int Room(SamplePrompt prompt) =>
        Math.Min(host.DescriptionOf(Rehearsal.Start).Config.MaxPositionEmbeddings - prompt.Prompt.Length, prompt.Options.MaxNewTokens);

    private static int[] Lengthened(int[] ids, int length) => [.. ids, .. Enumerable.Repeat(ids[0], Math.Max(0, length - ids.Length))];
}
