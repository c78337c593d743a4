using System.CommandLine;
using SelfJudge.Answering;
using SelfJudge.CommandLine;
using SelfJudge.Hosting.Sessions;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Preferences.Settings;

namespace SelfJudge.Client.SharedOptions;

/// <summary>The options of commands that run a model in their own process.</summary>
internal sealed class DeviceOptions
{
    private readonly Option<string?> _device =
        new("--device") { Description = "The device: cpu (the default), cuda:0 and so on." };
    private readonly Option<string?> _dtype = Options.Choice("--dtype", WeightDtypes.Meaning, Options.NamesOf<WeightDtype>(), null);
    private readonly Option<int?> _workers = Options.OptionalNumber<int>("--workers",
        new SettingAttribute("Threads among which a CPU divides a pass. The default is one for each core.")
        {
            AtLeast = 1,
            AtMost = 1024,
        });

    public void AddTo(Command command)
    {
        command.Add(_workers);
        command.Add(_device);
        command.Add(_dtype);
    }

    /// <param name="cluster">The cluster that the command goes to; null for this process.</param>
    /// <exception cref="UserError">The device is not there, or a cluster is named, whose silos have options of their own.</exception>
    public DeviceChoice Resolve(ParseResult parse, ClusterAddress? cluster)
    {
        var (device, dtype) = (parse.GetValue(_device), parse.GetValue(_dtype));
        if (cluster is not null && (device ?? dtype) is not null)
            throw new UserError($"{(device is null ? $"--dtype {dtype}" : $"--device {device}")} and --cluster contradict each other: each "
                + $"silo chooses its own device and type; start the silo with these options");
        var workers = parse.GetValue(_workers);
        if (cluster is not null && workers is not null)
            throw new UserError("--workers and --cluster contradict each other: start the silo with this option");
        return DeviceChoice.Of(device, dtype, workers);
    }
}
