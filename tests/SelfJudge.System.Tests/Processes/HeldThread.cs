using System.Diagnostics;
using System.Runtime.InteropServices;

namespace SelfJudge.SystemTests.Processes;

/// <summary>A thread of another process that is held still, as debuggers do it, while the others go on: a device that hangs.</summary>
internal static class HeldThread
{
    private const int Seize = 0x4206, Interrupt = 0x4207, Detach = 17, AnyThread = 0x40000000;

    /// <summary>Holds a thread until its silo ends; skips the test where the system does not let us.</summary>
    /// <param name="name">Its first fifteen characters, which are all that the system knows.</param>
    public static async Task Hold(Silo silo, string name)
    {
        if (!OperatingSystem.IsLinux())
            Assert.Skip("needs the threads of Linux");
        var thread = Directory.GetDirectories($"/proc/{silo.Process.Id}/task").Single(t => NameOf(t) == name);
        try
        {
            // A thread that is stopped with a lock of the thread pool or the garbage collector stops its whole process.
            // One that sleeps on while the silo answers a request has no such lock.
            for (var trying = Stopwatch.StartNew(); trying.Elapsed < ConsoleProcess.Limit; await Task.Delay(1))
            {
                if (SleepOf(thread) is not { } sleep)
                    continue;
                await silo.Health();
                if (SleepOf(thread) == sleep && await TryHold(thread, sleep.Call))
                    return;
            }
            Assert.Fail($"the thread '{name}' never slept through a request");
        }
        catch (UnauthorizedAccessException)
        {
            Assert.Skip("the system lets nobody hold a thread of another process");
        }
    }

    private static string? NameOf(string thread)
    {
        try
        {
            return File.ReadAllText($"{thread}/comm").TrimEnd();
        }
        catch (IOException)
        {
            return null; // It has ended since it was listed.
        }
    }

    // The count of context switches tells one sleep from the next one in the same call.
    private static (string Call, string Switches)? SleepOf(string thread)
    {
        var call = CallOf(thread);
        var status = File.ReadAllLines($"{thread}/status");
        return char.IsDigit(call[0]) && status.Contains("State:\tS (sleeping)")
            ? (call, status.Single(line => line.StartsWith("voluntary_ctxt_switches", StringComparison.Ordinal)))
            : null;
    }

    private static string CallOf(string thread) => File.ReadAllText($"{thread}/syscall");

    // False if the thread has left the call meanwhile. It then goes on.
    private static async Task<bool> TryHold(string thread, string call)
    {
        var held = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        // Only the thread that began to trace another can release it or hear of its end.
        var tracing = Task.Factory.StartNew(() =>
        {
            var id = int.Parse(Path.GetFileName(thread));
            if (Trace(Seize, id, 0, 0) != 0)
                throw new UnauthorizedAccessException();
            _ = Trace(Interrupt, id, 0, 0);
            _ = WaitFor(id, out var status, AnyThread);
            if (CallOf(thread) != call)
            {
                var pendingSignal = status >> 16 == 0 ? status >> 8 : 0;
                _ = Trace(Detach, id, 0, pendingSignal);
                return false;
            }
            held.SetResult(true);
            _ = WaitFor(id, out _, AnyThread);
            return true;
        }, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        return await await Task.WhenAny(held.Task, tracing);
    }

    [DllImport("libc", EntryPoint = "ptrace")]
    private static extern nint Trace(nint request, int thread, nint address, nint data);

    [DllImport("libc", EntryPoint = "waitpid")]
    private static extern int WaitFor(int thread, out int status, int options);
}
