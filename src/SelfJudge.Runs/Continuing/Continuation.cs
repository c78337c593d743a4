using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Learning;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Tournaments;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Judging;
using SelfJudge.Runs.Reporting;

namespace SelfJudge.Runs.Continuing;

/// <summary>
/// Makes the recipe of a run that continues another. It needs only the earlier run's recipe, so that run may still be
/// under way. <see cref="Takeover"/> copies the models later.
/// </summary>
internal sealed class Continuation(RunFolder run)
{
    // For a run that has made a judge, and has not learned from it yet.
    private static readonly StageRecipe Usual = new()
    {
        Name = "Self-Judge",
        Method = StageMethod.SelfJudge,
        Adapter = new() { R = 16, Alpha = 32, Targets = LoraTargets.Resolve(["all-linear"]) },
        Steps = 24,
        Prompts = 8,
        Samples = 4,
        Triplets = TripletPattern.BestAgainstWorst,
        LearningRate = 1e-4,
        Optimizer = new() { Beta2 = 0.98, MaxTokensPerBatch = 1024, SharePrefixes = true },
        CheckpointEvery = 2,
    };

    public RunFolder Run => run;

    public Recipe Earlier { get; } = run.LoadRecipe();

    /// <summary>Its last stage, without a learning rate that was meant for one batch or has done harm.</summary>
    public StageRecipe Last => field ??=
        Earlier.Continues?.LearningRate is { } usual && (Earlier.Batch is not null || Result is { IsRejected: true })
            ? Earlier.Stages[^1] with { LearningRate = usual } : Earlier.Stages[^1];

    private RunResult? Result => File.Exists(run.Result) ? RunResult.Load(run.Result) : null;

    public bool HasJudge => CanFollow(Earlier);

    // What the new run calls the earlier one's result.
    private string Policy => field ??= Enumerable.Range(1, int.MaxValue)
        .Select(n => (FolderName.FindProblem($"{run.Name}-{n}") is null ? run.Name : "earlier") + (n == 1 ? "" : $"-{n}"))
        .First(name => JudgeRef.Parse(name, Earlier) is null or JudgeRef.Registered
            && !Earlier.AllStages.Append(Usual).Any(s => s.Name.Equals(name, StringComparison.OrdinalIgnoreCase)));

    /// <summary>Whether a run leaves a policy, and a judge from which it could learn more.</summary>
    public static bool CanFollow(Recipe recipe) => recipe.Stages[^1] is { Spec.IsPolicy: true } last
        && (last.Spec.IsRollout || recipe.ProbeReader is not null || recipe.IsTaught(last)
        || recipe.ChecksFaithfulness);

    /// <summary>The next run, without its data and evaluation.</summary>
    /// <param name="needsWinner">Whether every prompt must play a tournament.</param>
    public Recipe Next(bool needsWinner)
    {
        var stage = NextStage(needsWinner);
        var ancestors = new[] { Last.From, stage.Judge, stage.Reward }.SelectMany(Ancestry).ToHashSet();
        var inherited = Earlier.AllStages.Where(s => ancestors.Contains(s.Name)).Append(Last with { Name = Policy });
        return Earlier with
        {
            Revision = RunOrigin.RulesOfLine(run, Earlier).Number,
            // Random initial weights are made from the seed.
            Seed = Earlier.Model.Path is null ? Earlier.Seed : unchecked(Earlier.Seed + 1),
            Continues = new()
            {
                Run = run.Path,
                Policy = Policy,
                Stages = [.. inherited.Select(InheritedStage.Of)],
                LearningRate = stage.LearningRate,
            },
            Sampling = Earlier.UsualSampling,
            ServeAs = null,
            Batch = null,
            Data = new() { World = Earlier.Data.World },
            Judge = Earlier.Judge with
            {
                Gate = false,
                ReadsThoughts = Earlier.JudgeReadsThoughts(),
                Probe = Earlier.Judge.Probe with { From = null, Pairs = new ProbeRecipe().Pairs },
                // A teacher is not asked again, so the cluster need not have it.
                Graders = Last.Spec.IsRollout && Earlier.JudgeOf(Last).Kind == GraderSum.Kind ? Earlier.Judge.Graders : [],
            },
            Rollout = new() { Shards = 0 },
            Stages = [stage],
            Control = null,
            Evaluation = null,
        };
    }

    /// <exception cref="RecipeException">The user's choices do not fit the earlier run.</exception>
    public void Check(Recipe next)
    {
        var stage = next.Stages[0];
        var usesStart = stage.From is null || next.JudgeOf(stage) is JudgeRef.Start
            || next.AdapterOf(stage) is not null && next.BaseOf(stage) is null;
        if (usesStart && next.Model.Path is null && next.Seed != Earlier.Seed)
            throw new RecipeException($"{run.Name} needs the random weights that its seed makes: leave the seed as it is");
        if (stage.Kl is not null && TaughtForms.OnlyCompares(next, stage))
            throw new RecipeException($"--kl needs scores, and the judge of {run.Name} only compares pairs: leave it "
                + "out, and the run goes on with its own loss and β");
    }

    /// <summary>Tells the user what the next run takes over.</summary>
    public IEnumerable<string> Describe(Recipe next)
    {
        var stage = next.Stages[0];
        var sampling = next.Sampling;
        yield return $"continuing {run.Name}, which stays as it is:";
        yield return $"  weights: its {(Earlier.AdapterOf(Last) is null ? "full weights" : "adapter")}";
        yield return $"  judge: {JudgeOf(next)}";
        yield return $"  reference: {stage.From ?? "the original model"}, "
            + (next.KlOf(stage) is { } kl ? $"at a distance of {kl} nats"
                : stage.Spec.LearnsPreferences ? $"with β {stage.Loss.Beta}" : "as before");
        yield return $"  sampling: {stage.Samples} samples, temperature {sampling.Temperature}, "
            + $"{next.Batch?.MaxNewTokens ?? sampling.MaxNewTokens} tokens, template {next.Model.DialogueTemplate}";
        if (stage.Method != Last.Method)
            yield return $"  method: {stage.Spec.Name} after {Last.Spec.Name}, at the rate {stage.LearningRate}";
        var result = Result;
        if (result is { IsRejected: true })
            yield return $"warning: {result.Handover!.Conclusion}";
        else if (result?.Handover is { } chosen && chosen.Model != Last.Name)
            yield return $"warning: {run.Name} did not keep the model of {Last.Name}. {chosen.Conclusion}";
        else if (result is not null && Headline.Of(result) is { IsJudgeDoubtful: true, Judge: var doubt })
            yield return $"warning: in {run.Name}: {doubt}";
    }

    private string JudgeOf(Recipe next) => next.JudgeOf(next.Stages[0]) switch
    {
        _ when next.IsProbed(next.Stages[0]) => ProbeFile.Find(run.Path)?.Preference is { Pairs: var pairs }
            ? $"its probe, with {pairs:N0} labelled pairs" : "its probe",
        JudgeRef.Stage { Of: var stage } when next.ChecksFaithfulness => $"faithfulness, with the frozen {stage}",
        JudgeRef.Stage { Of: var stage } => $"the frozen model of {stage}",
        JudgeRef.Start => "the frozen original model",
        var other => other.Called,
    };

    private StageRecipe NextStage(bool needsWinner)
    {
        if (!Last.Spec.IsRollout && Earlier.Task is not null)
        {
            var next = HasJudge ? TaskStages.SelfJudge(Last, Earlier.Task) : Last with { Adapter = null };
            return next with { From = Policy };
        }
        if (!Last.Spec.IsRollout)
            return Usual with { From = Policy, Adapter = Earlier.AdapterOf(Last) is null ? Usual.Adapter : null };
        var stage = Last.Method == Usual.Method || Last.Spec.Loss == MethodLoss.Grpo && !needsWinner ? Last
            : Last with
            {
                Name = Earlier.AllStages.Any(other => other.Name == Usual.Name) ? Last.Name : Usual.Name,
                Method = Usual.Method,
                Judge = Last.Reward ?? Last.Judge,
                Reward = null,
                Samples = Math.Max(2, Last.Samples),
            };
        // Later batches of a task only refine what the first has learned.
        if (Earlier.Task is not null && Earlier.Continues?.Policy is var start && (start is null || start == Last.From))
            stage = stage with { LearningRate = stage.LearningRate / 2 };
        // Only a run with corrections needs to repeat so many examples.
        if (Earlier is { Task: not null, Continues: not null, Batch: null })
            stage = stage with { Replay = Math.Min(1, stage.Replay) };
        // The control of the distance sets the pace, and a line of runs has no last step to decay to.
        if (Earlier.KlOf(Last) is { } kl)
            stage = stage with { Kl = kl, Schedule = DecayShape.Constant, Warmup = 0 };
        return stage with
        {
            // A policy that judges itself stays honest only while labels keep coming.
            Judge = Last.Teacher is not null && !Earlier.IsProbed(Last) ? Policy : stage.Judge,
            Teacher = null,
            Prompts = Last.Kl == 0 ? Usual.Prompts : stage.Prompts,
            Steps = Last.Kl == 0 || Earlier.Batch is not null ? Usual.Steps : stage.Steps,
            StopOnDrift = Earlier.StopsOnDrift(stage),
            Optimizer = stage.Optimizer with { SharePasses = Earlier.SharesPasses(Last) },
            Select = stage.Select == ModelSelection.HeldOut ? ModelSelection.Last : stage.Select,
            MeasureEvery = 0,
            Evaluate = true,
        };
    }

    private IEnumerable<string> Ancestry(string? name) =>
        Earlier.AllStages.FirstOrDefault(s => s.Name == name) is { } stage ? [stage.Name, .. Ancestry(stage.From)] : [];
}
