using SelfJudge.Preferences.Learning;
using SelfJudge.Preferences.Tasks;
using SelfJudge.Preferences.Tournaments;

namespace SelfJudge.Preferences.Methods;

/// <summary>The stages that teach a task. The rates are for a model of 135M parameters.</summary>
internal static class TaskStages
{
    private static readonly OptimizerRecipe Optimizer =
        new() { Beta2 = 0.98, MaxTokensPerBatch = 1024, SharePrefixes = true };

    public static StageRecipe Sft { get; } = new()
    {
        Name = "SFT",
        Method = StageMethod.Sft,
        Adapter = new() { R = 16, Alpha = 32, Targets = ["all-linear"] },
        PolicyExamples = 4,
        LearningRate = 1e-3,
        Schedule = DecayShape.Cosine,
        Warmup = 0.05,
        Optimizer = Optimizer,
        CheckpointEvery = 16,
    };

    /// <summary>Self-play after a supervised stage, whose frozen model is its judge and its reference.</summary>
    public static StageRecipe SelfJudge(StageRecipe sft, TaskRecipe task) => new()
    {
        Name = "Self-Judge",
        Method = StageMethod.SelfJudge,
        From = sft.Name,
        Steps = task.Rewrite ? 32 : 48,
        Prompts = 4,
        // A rewritten text mends more faults than further detours would.
        Samples = task.Rewrite ? 3 : 7,
        Branch = 1,
        Triplets = TripletPattern.BestAgainstFirst,
        // Of two answers that are about as good, the likelier wins, so that the model settles on one way to write.
        Prior = new() { Weight = task.Rewrite ? 0.1 : 0.3 },
        // Imitation changes only the decision in which the winner differs. DPO also moves what is right already.
        Loss = new() { NllWeight = 8 },
        Replay = 1,
        LearningRate = 0.7 * sft.LearningRate,
        Schedule = DecayShape.Cosine,
        Warmup = 0.15,
        Optimizer = sft.Optimizer,
        CheckpointEvery = 4,
    };
}
