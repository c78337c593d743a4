using System.Text.RegularExpressions;
using SelfJudge.Answering;
using SelfJudge.Hosting.Sessions;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Modeling.Native;
using SelfJudge.Modeling.Planning;
using SelfJudge.Modeling.Tensors;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Settings;
using SelfJudge.Runs.Planning;

namespace SelfJudge.Hosting.Recipes;

/// <summary>What a user is told about a run before it starts.</summary>
internal static partial class RunPreflight
{
    private static readonly string[] HeldRoles =
    [
        StageMemory.Base, StageMemory.Policy, StageMemory.Adapter,
        StageMemory.Gradients, StageMemory.Optimizer, StageMemory.Masters,
    ];

    /// <summary>Says which rules a recipe gets that names no revision.</summary>
    /// <param name="named">The recipe's file or name.</param>
    public static void NoteRevision(string named, RecipeOverrides settings)
    {
        var why = File.Exists(named) ? "as the recipe names none" : "the rules of this built-in recipe";
        if (named != "smoke" && !settings.Has("revision")
            && !RevisionKey().IsMatch(File.ReadAllText(ShippedRecipes.Named(named))))
            Notes.Tell($"revision {Revisions.Second}, {why}: --set revision={Revisions.First} repeats a result "
                + $"of version 0.1.0, revision={Revisions.Latest} takes the newest rules");
    }

    /// <summary>This process's device, for the planner.</summary>
    public static PlanTarget TargetOf(DeviceChoice device) => TargetOf(device, CudaCard.Of(device.Device));

    /// <param name="card">Null for a CPU, and for a GPU that is not in this machine.</param>
    public static PlanTarget TargetOf(DeviceChoice device, CudaCard? card)
    {
        var isCpu = device.Device == TorchDevices.Cpu;
        var bytes = HostDevice.IsHalved(device.Dtype, isCpu, card) ? 2 : 4;
        var memory = isCpu ? GC.GetGCMemoryInfo().TotalAvailableMemoryBytes : card?.Bytes;
        return new PlanTarget(device.Device, bytes, memory,
            new ModelHostOptions { Name = "plan", Device = device.Device, Dtype = device.Dtype });
    }

    /// <summary>
    /// Refuses a run whose weights and optimizer alone do not fit into memory. The plan's other figures are those of the longest possible
    /// step, which may never come, so they only cause a warning.
    /// </summary>
    /// <param name="data">Null for the built-in world, whose models are small.</param>
    /// <exception cref="UserError">It cannot fit.</exception>
    public static async Task CheckMemory(Recipe recipe, TrainingData? data, PlanTarget target, CancellationToken cancellation)
    {
        if (data is null || target.Memory is not { } memory)
            return;
        var plan = await new RunPlanner(recipe, data, target).Plan(dryRun: false, _ => { }, cancellation);
        foreach (var stage in plan.Stages.Where(s => s.Fits == false))
        {
            var fitting = stage.Remedies.Where(r => r.DeviceBytes <= memory).Select(r => r.Setting).ToList();
            var advice = target.IsCpu ? "an adapter together with --dtype bfloat16, or a quantized model"
                : "an adapter together with optimizer.gradient_checkpointing, or a smaller model";
            var problem = $"stage {stage.Name} needs up to {stage.DeviceBytes / 1e9:0.0#} GB, "
                + $"and {NameOf(target)} has {memory / 1e9:0.0#}. "
                + (fitting.Count > 0 ? $"It would fit with {string.Join(", or with ", fitting)}"
                    : $"Try {advice}; 'plan' shows where the memory goes");
            if (stage.Memory.Where(item => IsHeld(item, target)).Sum(item => item.Bytes) > memory)
                throw new UserError(problem);
            RunRecipe.Warn(problem);
        }
    }

    /// <summary>What a message calls the device.</summary>
    public static string NameOf(PlanTarget target) => target.IsCpu ? "this machine" : target.Device;

    // What an earlier stage leaves in memory has that stage's name after the role. A GPU may hold it in fewer bits
    // than the plan counts, so there it is no reason to refuse.
    private static bool IsHeld(MemoryItem item, PlanTarget target) => item.OnDevice && HeldRoles.Any(role =>
        target.IsCpu ? item.Role.StartsWith(role, StringComparison.Ordinal) : item.Role == role);

    [GeneratedRegex(@"(?:^|[{,])\s*[""']?revision[""']?\s*[:=]", RegexOptions.Multiline)]
    private static partial Regex RevisionKey();
}
