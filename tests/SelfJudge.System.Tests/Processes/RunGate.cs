using System.Runtime.InteropServices;
using SelfJudge.Tests.Shared;

namespace SelfJudge.SystemTests.Processes;

/// <summary>
/// Keeps a run of other processes from ending, however late its test is. Linux itself freezes the silos whenever a file
/// appears in the run's folder (F_NOTIFY in fcntl(2)), and a run makes several between its last step and its result.
/// </summary>
internal sealed class RunGate : IDisposable
{
    private const int SetOwner = 8, SetSignal = 10, Notify = 1026, CloseOnExec = 0x80000;
    private const int EveryNewFile = unchecked((int)0x80000004);
    private const int ContinueSignal = 18, StopSignal = 19;

    private readonly string _run;
    private readonly int[] _silos;
    private readonly int[] _watches;

    /// <param name="run">The folder of a run that has not begun.</param>
    /// <param name="silos">The ids of the processes that may execute it.</param>
    public RunGate(string run, params int[] silos)
    {
        Needs.Linux("signals on new files");
        _run = Directory.CreateDirectory(run).FullName;
        _silos = silos;
        _watches = Array.ConvertAll(silos, Watch);
    }

    /// <summary>Whether the run has a checkpoint of this step or a later one. If not, it may make a file.</summary>
    public bool AdvanceTo(int step)
    {
        if (SmallRun.NewestCheckpoint(_run) >= step)
            return true;
        Thaw();
        return false;
    }

    /// <summary>Lets the silos that still live go on.</summary>
    public void Dispose()
    {
        foreach (var watch in _watches)
            _ = Close(watch);
        Thaw();
    }

    private int Watch(int silo)
    {
        var watch = Open(_run, CloseOnExec);
        Assert.Equal(0, Control(watch, SetOwner, silo));
        Assert.Equal(0, Control(watch, SetSignal, StopSignal));
        Assert.Equal(0, Control(watch, Notify, EveryNewFile));
        return watch;
    }

    private void Thaw()
    {
        foreach (var silo in _silos)
            _ = Signal(silo, ContinueSignal);
    }

    [DllImport("libc", EntryPoint = "open", CharSet = CharSet.Ansi, BestFitMapping = false,
        ThrowOnUnmappableChar = true)]
    private static extern int Open(string path, int flags);

    [DllImport("libc", EntryPoint = "fcntl")]
    private static extern int Control(int descriptor, int command, int argument);

    [DllImport("libc", EntryPoint = "close")]
    private static extern int Close(int descriptor);

    [DllImport("libc", EntryPoint = "kill")]
    private static extern int Signal(int process, int signal);
}
