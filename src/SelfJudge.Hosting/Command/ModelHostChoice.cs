using System.CommandLine;
using SelfJudge.Answering;
using SelfJudge.CommandLine;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Modeling.Tensors;
using SelfJudge.Preferences.Settings;

namespace SelfJudge.Hosting;

/// <summary>The options of a silo's model host.</summary>
internal sealed class ModelHostChoice
{
    private readonly Option<string?> _name = new("--model-host")
    {
        Description = "The name of this silo's model host, unique in the cluster.",
        DefaultValueFactory = _ => "host-0",
    };
    private readonly Option<bool> _none = new("--no-model-host") { Description = "Coordinate only: run grains, but no models." };
    private readonly Option<int?> _workers = Options.OptionalNumber<int>("--workers",
        new SettingAttribute("Threads among which the model host divides a pass. The default is one for each core.")
        {
            AtLeast = 1,
            AtMost = 1024,
        });
    private readonly Option<string> _device = new("--device")
    {
        Description = "The model host's device: cpu, cuda:0 and so on.",
        DefaultValueFactory = _ => TorchDevices.Cpu,
    };
    private readonly Option<string?> _dtype = Options.Choice("--dtype", WeightDtypes.Meaning, Options.NamesOf<WeightDtype>(), "auto");
    private readonly Option<double?> _simulatedSpeed = Options.OptionalNumber<double>("--simulated-speed",
        new SettingAttribute("Limit sampling to this many tokens a second, to simulate a cluster of other devices.")
        {
            AtLeast = 1e-3,
            AtMost = 1e12,
        });

    public void AddTo(Command command) => Array.ForEach<Option>([_name, _none, _workers, _device, _dtype, _simulatedSpeed], command.Add);

    /// <summary>Null for a silo that only coordinates.</summary>
    /// <exception cref="UserError">The device is not there, or the options contradict each other.</exception>
    public ModelHostOptions? Resolve(ParseResult parse)
    {
        if (parse.GetValue(_none))
            return new Option[] { _device, _dtype, _simulatedSpeed }.FirstOrDefault(o => parse.GetResult(o) is { Implicit: false })
                is not { } given ? null : throw new UserError(
                    $"{given.Name} and --no-model-host contradict each other: without a model host there is nothing to compute");
        try
        {
            var device = TorchDevices.Resolve(parse.GetValue(_device)!);
            return new ModelHostOptions
            {
                Name = parse.GetValue(_name)!,
                Workers = parse.GetValue(_workers) ?? Environment.ProcessorCount,
                Device = device,
                Dtype = WeightDtypes.Resolve(parse.GetValue(_dtype)!, device),
                SimulatedSpeed = parse.GetValue(_simulatedSpeed),
            };
        }
        catch (DeviceException e)
        {
            throw new UserError($"--{e.Message}");
        }
    }
}
