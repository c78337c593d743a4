using System.ComponentModel;
using System.Diagnostics;
using System.Text;
using System.Threading.Channels;
using SelfJudge.Preferences.Judging;

namespace SelfJudge.Answering.Graders;

/// <summary>One life of a grader's program: a line goes in and a line comes out. It keeps the end of the error stream.</summary>
internal sealed class GraderProcess : IDisposable
{
    private const int KeptCharacters = 2000, ShownLines = 8;

    private static readonly TimeSpan LastWordsWait = TimeSpan.FromSeconds(2);

    private readonly Process _process;
    private readonly TimeProvider _time;
    // Lines that were read together stay together, so that a second one is known before the next request is sent.
    private readonly Channel<List<string>> _lines = Channel.CreateBounded<List<string>>(1);
    private readonly Task _listening;
    private volatile string _errors = "";
    private List<string> _unasked = [];
    private long _answers;
    private volatile string? _passedOver;

    /// <exception cref="GraderException">The program cannot be started.</exception>
    public GraderProcess(ProcessStartInfo start, Action<string> printed, TimeProvider time)
    {
        _time = time;
        start.RedirectStandardInput = start.RedirectStandardOutput = start.RedirectStandardError = true;
        start.StandardInputEncoding = start.StandardOutputEncoding = start.StandardErrorEncoding = new UTF8Encoding(false);
        // Python would otherwise hold its answer back until it has some kilobytes.
        start.Environment["PYTHONUNBUFFERED"] = "1";
        // On Windows it would read our UTF-8 in the system's code page, and grade other text than we sent.
        if (OperatingSystem.IsWindows())
            start.Environment["PYTHONIOENCODING"] = "utf-8";
        try
        {
            _process = Process.Start(start)!;
        }
        catch (Win32Exception e)
        {
            throw new GraderException($"cannot be started: {e.Message}");
        }
        ReadLines(_process.StandardOutput).Ignore();
        _listening = ReadErrors(_process.StandardError, printed);
        _listening.Ignore();
    }

    /// <summary>Whether it printed more scores than it was asked for, so that some may have gone to the wrong prompts.</summary>
    public bool IsOutOfStep => _answers > 1 && _unasked.Exists(GraderProtocol.AreScores);

    /// <param name="id">What the answer has to repeat; null if answers are matched by their order.</param>
    /// <exception cref="GraderException">The program ended, took too long, or spoke without being asked.</exception>
    public async Task<string> Ask(string line, string? id, TimeSpan limit)
    {
        // Its answers would otherwise belong to the wrong prompts from now on.
        if (_lines.Reader.TryRead(out var late) && id is null)
            _unasked.AddRange(late);
        if (_unasked is [var unasked, ..])
            throw new GraderException($"printed {GraderProtocol.Quote(unasked)} without being asked: print notes to the error stream");
        try
        {
            return await (id is null ? Exchange(line) : Exchange(line, id)).WaitAsync(limit, _time);
        }
        catch (TimeoutException)
        {
            throw new GraderException($"gave no answer within {limit.TotalSeconds:0.#} s: flush each line, "
                + (_passedOver is null ? "" : $"put the request's id beside the scores in {GraderProtocol.Quote(_passedOver)}, ")
                + "or raise its timeout");
        }
        catch (Exception e) when (e is IOException or ChannelClosedException)
        {
            await _process.WaitForExitAsync().WaitAsync(LastWordsWait, _time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw new GraderException(_process.HasExited ? $"ended with exit code {_process.ExitCode}" : "closed its input or output");
        }
    }

    /// <summary>Ends the program. Returns the last lines of its error stream, to be appended to a message.</summary>
    public async Task<string> End()
    {
        Kill();
        await _listening.WaitAsync(LastWordsWait, _time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var lines = _errors.ReplaceLineEndings("\n").Split('\n', StringSplitOptions.RemoveEmptyEntries).TakeLast(ShownLines).ToList();
        Dispose();
        return lines.Count == 0 ? "" : $"\nits last words:\n  {string.Join("\n  ", lines)}";
    }

    public void Dispose()
    {
        Kill();
        _lines.Writer.TryComplete();
        _process.Dispose();
    }

    private void Kill()
    {
        try
        {
            _process.Kill(entireProcessTree: true);
        }
        catch (Exception e) when (e is InvalidOperationException or Win32Exception or AggregateException)
        {
            // It has ended already.
        }
    }

    private async Task<string> Exchange(string line)
    {
        await _process.StandardInput.WriteAsync(line + "\n");
        var lines = await _lines.Reader.ReadAsync();
        _answers++;
        _unasked = lines[1..];
        return lines[0];
    }

    private async Task<string> Exchange(string line, string id)
    {
        _passedOver = null;
        await _process.StandardInput.WriteAsync(line + "\n");
        while (true)
        {
            var lines = await _lines.Reader.ReadAsync();
            if (lines.Find(answer => GraderProtocol.IdOf(answer) == id) is { } own)
                return own;
            _passedOver = lines[^1];
        }
    }

    // Not by ReadLineAsync, which would keep an endless line in memory.
    private async Task ReadLines(StreamReader output)
    {
        var buffer = new char[4096];
        var line = new StringBuilder();
        try
        {
            while (await output.ReadAsync(buffer) is > 0 and var count)
            {
                var lines = new List<string>();
                foreach (var character in buffer.Take(count))
                    if (character != '\n' && line.Length < GraderProtocol.LongestAnswer)
                        line.Append(character);
                    else
                    {
                        if (line.ToString() is var text && !string.IsNullOrWhiteSpace(text))
                            lines.Add(text);
                        line.Clear();
                    }
                if (lines.Count > 0)
                    await _lines.Writer.WriteAsync(lines);
            }
        }
        finally
        {
            _lines.Writer.TryComplete();
        }
    }

    private async Task ReadErrors(StreamReader errors, Action<string> printed)
    {
        var buffer = new char[1 << 16];
        while (await errors.ReadAsync(buffer) is > 0 and var count)
        {
            printed(new string(buffer, 0, count));
            var text = string.Concat(_errors, buffer.AsSpan(Math.Max(0, count - KeptCharacters), Math.Min(count, KeptCharacters)));
            _errors = text[Math.Max(0, text.Length - KeptCharacters)..];
        }
    }
}
