using System.Collections.Concurrent;
using System.Diagnostics;
using SelfJudge.Hosting;

namespace SelfJudge.Client.Cluster;

/// <summary>One life of a silo of the local cluster. What it prints goes into its log.</summary>
internal sealed class SiloProcess : IDisposable
{
    // Seconds, counted in questions, so that a machine which slept does not find all its silos frozen.
    private const int FrozenAfter = 20;

    private readonly Process _process;
    private readonly string _log;
    private readonly TaskCompletionSource _ready = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock _lock = new();
    private int _unanswered;

    public SiloProcess(IEnumerable<string> arguments, string log)
    {
        _log = log;
        _process = ThisProgram.Start(["silo", SiloCommand.Supervised, .. arguments]);
        Ended = Task.WhenAll(Copy(_process.StandardOutput, isError: false), Copy(_process.StandardError, isError: true),
            _process.WaitForExitAsync());
    }

    public int Id => _process.Id;

    public Task Ended { get; }

    public bool WasReady => _ready.Task.IsCompleted;

    /// <summary>The warnings about the store that it logged at its start.</summary>
    public ConcurrentQueue<string> StoreWarnings { get; } = [];

    /// <summary>What it last said on standard error, or else how it ended.</summary>
    public string LastWords
    {
        get => field ?? $"it ended with exit code {_process.ExitCode}";
        private set;
    }

    /// <summary>Waits until it serves; false if it ends first.</summary>
    public async Task<bool> Ready(CancellationToken cancellation) =>
        await Task.WhenAny(_ready.Task, Ended).WaitAsync(cancellation) == _ready.Task;

    /// <summary>Asks for a sign of life, and kills the process if it has long given none. To be called once a second.</summary>
    public void CheckAlive()
    {
        try
        {
            if (WasReady && Interlocked.Increment(ref _unanswered) > FrozenAfter)
            {
                LastWords = $"it was frozen for {FrozenAfter} s, and was killed";
                _process.Kill();
            }
            else if (WasReady)
                _process.StandardInput.WriteLine();
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException)
        {
            // It has just ended.
        }
    }

    /// <summary>Has it end in order, and kills it if that takes too long.</summary>
    public async Task Stop()
    {
        await _process.StandardInput.BaseStream.DisposeAsync();
        if (await Task.WhenAny(Ended, Task.Delay(2 * SelfJudgeServer.LongestEnd)) != Ended)
            await Kill();
    }

    public Task Kill()
    {
        _process.Kill();
        return Ended;
    }

    public void Dispose() => _process.Dispose();

    private async Task Copy(StreamReader from, bool isError)
    {
        while (await from.ReadLineAsync() is { } line)
        {
            Interlocked.Exchange(ref _unanswered, 0);
            if (line == SiloCommand.Alive)
                continue;
            if (isError && line.Length > 0)
                LastWords = line;
            if (line.StartsWith($"warn: {typeof(StoreSetup)}[", StringComparison.Ordinal))
                StoreWarnings.Enqueue(ClusterLog.Brief(line)!);
            lock (_lock)
                ClusterLog.Append(_log, line);
            if (!isError && line.StartsWith(SiloCommand.Ready, StringComparison.Ordinal))
                _ready.TrySetResult();
        }
    }
}
