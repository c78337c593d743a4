using SelfJudge.Answering;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Modeling.Tensors;
using SelfJudge.Preferences.Recipes;

namespace SelfJudge.Hosting.Sessions;

/// <summary>On what the model host of this process computes.</summary>
/// <param name="Device">As <see cref="TorchDevices.Resolve(string)"/> names it.</param>
internal sealed record DeviceChoice(string Device, WeightDtype Dtype)
{
    public static DeviceChoice Default { get; } = new(TorchDevices.Cpu, WeightDtype.Auto);

    /// <summary>The cores among which a CPU divides its work.</summary>
    public int Workers { get; init; } = Environment.ProcessorCount;

    /// <summary>Whether an idle host waits a moment for further requests. A server answers a single one sooner without that.</summary>
    public bool GathersBatches { get; init; } = true;

    /// <summary>The graders that this process's silo runs beside it.</summary>
    public IReadOnlyList<GraderRecipe> Graders { get; init; } = [];

    /// <exception cref="UserError">The device is not there, or does not have that type.</exception>
    public static DeviceChoice Of(string? device, string? dtype, int? workers)
    {
        try
        {
            var resolved = TorchDevices.Resolve(device ?? TorchDevices.Cpu);
            return new DeviceChoice(resolved, dtype is null ? WeightDtype.Auto : WeightDtypes.Resolve(dtype, resolved))
            {
                Workers = workers ?? Environment.ProcessorCount,
            };
        }
        catch (DeviceException e)
        {
            throw new UserError($"--{e.Message}");
        }
    }
}
