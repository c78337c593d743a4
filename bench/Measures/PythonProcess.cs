using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using System.Text.Json;

namespace SelfJudge.Bench.Measures;

/// <summary>A script of <c>pytorch/</c> that stays between the rounds, and answers each line of JSON with another.</summary>
internal sealed class PythonProcess : IDisposable
{
    private readonly Process _process;
    private readonly Task<string> _errors;

    // Its errors are read all the time, because libraries write progress there, and a full pipe would stop the script.
    private PythonProcess(Process process) => (_process, _errors) = (process, process.StandardError.ReadToEndAsync());

    /// <summary>The version of the library that the script measures.</summary>
    public string Version { get; private set; } = "";

    /// <param name="python">The interpreter.</param>
    /// <param name="script">A file of <c>pytorch/</c>.</param>
    /// <param name="threads">Threads of every operation.</param>
    /// <exception cref="NotAvailableException">There is no such interpreter, or it lacks what the script needs.</exception>
    public static async Task<PythonProcess> Start(string python, string script, int threads)
    {
        var start = new ProcessStartInfo(python, [Path.Combine(AppContext.BaseDirectory, "pytorch", script)])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true
        };
        // PyTorch does not pass its number of threads on to every library that it may have been built with.
        foreach (var library in new[] { "OMP", "OPENBLAS", "MKL" })
            start.Environment[$"{library}_NUM_THREADS"] = threads.ToString(CultureInfo.InvariantCulture);
        PythonProcess process;
        try
        {
            process = new PythonProcess(Process.Start(start)!);
        }
        catch (Win32Exception)
        {
            throw new NotAvailableException(
                $"--python: {python} is no program that can be started; name a Python interpreter that has PyTorch");
        }
        try
        {
            var hello = await process.Ask(new { threads });
            process.Version = hello.GetProperty("version").GetString()!;
            return hello.GetProperty("threads").GetInt32() == threads ? process
                : throw new NotAvailableException($"--python: PyTorch does not compute on {threads} threads here");
        }
        catch
        {
            process.Dispose();
            throw;
        }
    }

    /// <summary>Seconds that a piece of work takes, by the script's own clock.</summary>
    public async Task<double> Seconds(object work) => (await Ask(work)).GetProperty("seconds").GetDouble();

    public async Task<JsonElement> Ask(object question)
    {
        try
        {
            await _process.StandardInput.WriteLineAsync(JsonSerializer.Serialize(question));
            await _process.StandardInput.FlushAsync();
        }
        catch (IOException)
        {
            // It has ended; why, it has said.
        }
        if (await _process.StandardOutput.ReadLineAsync() is { } line)
            return JsonSerializer.Deserialize<JsonElement>(line);
        var said = (await _errors).Trim();
        throw new NotAvailableException(
            $"--python: {(said.Length > 0 ? said[(said.LastIndexOf('\n') + 1)..] : "the interpreter ended without a word")}");
    }

    public void Dispose()
    {
        try
        {
            _process.StandardInput.Close(); // which ends it
        }
        catch (IOException)
        {
            // It has ended already.
        }
        _process.WaitForExit();
        _process.Dispose();
    }
}

/// <summary>What a benchmark needs is not on this machine; the message says what, in one line.</summary>
internal sealed class NotAvailableException(string message) : Exception(message);
