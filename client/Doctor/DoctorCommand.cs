using System.CommandLine;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics.Arm;
using System.Runtime.Intrinsics.X86;
using SelfJudge.Answering;
using SelfJudge.Client.SharedOptions;
using SelfJudge.Client.Train;
using SelfJudge.CommandLine;
using SelfJudge.Hosting.Sessions;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Modeling.Native;
using SelfJudge.Modeling.Tensors;

namespace SelfJudge.Client.Doctor;

/// <summary><c>doctor</c>: what a machine has, and whether its device computes what a CPU does.</summary>
internal static class DoctorCommand
{
    // In nats, or as a share. Rounding to bfloat16 or eight bits stays well below the wider one.
    private const double ExactBound = 1e-3, RoundedBound = 0.05;

    // LibTorch is built with CUDA 12.8, which runs on every driver of that major version.
    private const int CudaMajor = 12;

    public static Command Create()
    {
        var device = new DeviceOptions();
        var command = new Command("doctor", "Check this machine, and compare a few steps on a device with the CPU's numbers.");
        device.AddTo(command);
        command.SetAction(async (parse, cancellation) =>
        {
            DescribeMachine();
            if (TorchRuntime.Problem is { } problem)
                throw new UserError(problem);
            return await Try(device.Resolve(parse, null), cancellation);
        });
        return command;
    }

    private static void DescribeMachine()
    {
        (string Name, bool IsThere)[] features =
        [
            ("AVX2", Avx2.IsSupported), ("AVX-512", Avx512F.IsSupported), ("AVX-VNNI", AvxVnni.IsSupported), ("NEON", AdvSimd.IsSupported),
        ];
        Line("system", $"{RuntimeInformation.OSDescription}, {RuntimeInformation.ProcessArchitecture}");
        Line("processor",
            string.Join(", ", features.Where(f => f.IsThere).Select(f => f.Name).Prepend($"{Environment.ProcessorCount} cores")));
        Line("memory", $"{Gigabytes(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes)}"
            + (SystemMemory.Available is { } free ? $", of which {Gigabytes(free)} are free" : ""));
        Line("CPU types", string.Join(", ", Options.NamesOf<WeightDtype>().Where(IsUsable)));
        Line("build", TorchRuntime.IsCudaBuild ? "with CUDA" : "for CPUs only; -p:TorchBackend=cuda builds for GPUs");
        var cards = Enumerable.Range(0, 64).Select(n => CudaCard.Of($"cuda:{n}")).TakeWhile(c => c is not null).OfType<CudaCard>().ToList();
        Line("driver", cards is not [var first, ..] ? "none that finds a GPU"
            : $"up to CUDA {first.Driver}{(first.Driver.Major < CudaMajor ? $", too old: install one for CUDA {CudaMajor}" : "")}");
        foreach (var (n, card) in cards.Index())
            Line($"cuda:{n}",
                $"{card.Name}, {Gigabytes(card.Bytes)}, capability {card.Capability}{(card.HasBFloat16 ? "" : ", no bfloat16")}");
    }

    private static async Task<int> Try(DeviceChoice choice, CancellationToken cancellation)
    {
        var trial = await DeviceTrial.Run(new() { Name = "doctor", Device = choice.Device, Dtype = choice.Dtype, Workers = choice.Workers },
            cancellation);
        var isExact = choice is { Dtype: WeightDtype.Float32 } or { Dtype: WeightDtype.Auto, Device: TorchDevices.Cpu };
        var bound = isExact ? ExactBound : RoundedBound;
        Console.WriteLine($"\n{choice.Device} against one core in float32 (at most {bound}):");
        Line("sampling", $"{trial.Sampling:0.00000} nats a token");
        Line("loss", $"{trial.Loss:0.00000}");
        Line("gradient", $"{trial.Gradient:0.00000} of its length");
        var isFit = trial.Sampling <= bound && trial.Loss <= bound && trial.Gradient <= bound;
        Console.WriteLine(isFit ? $"\n{choice.Device} is fit." : $"\n{choice.Device} computes wrong numbers: do not train on it.");
        return isFit ? RunExecutor.Succeeded : CommandLineProgram.Failed;
    }

    private static bool IsUsable(string dtype)
    {
        try
        {
            return WeightDtypes.Resolve(dtype, TorchDevices.Cpu) != WeightDtype.Auto;
        }
        catch (DeviceException)
        {
            return false;
        }
    }

    private static string Gigabytes(long bytes) => $"{bytes / 1e9:0.0} GB";

    private static void Line(string name, string value) => Console.WriteLine($"{name,-10} {value}");
}
