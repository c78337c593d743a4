using SelfJudge.Abstractions;
using SelfJudge.Answering;
using SelfJudge.Answering.Answers;
using SelfJudge.Hosting.Sessions;

namespace SelfJudge.Client.Outputs;

/// <summary>The file that <c>--out</c> names, looked at before any work is done for it.</summary>
internal static class OutputFile
{
    /// <summary>The file's whole path.</summary>
    /// <param name="inputs">What the command reads, which it must not write over.</param>
    /// <exception cref="UserError">It cannot be written, or is one of the inputs.</exception>
    public static string Check(string output, params IEnumerable<string?> inputs)
    {
        var file = output == "-" ? throw new UserError("--out -: this command writes only to a file: name one") : Path.GetFullPath(output);
        if (Directory.Exists(file))
            throw new UserError($"--out {file} is a folder: name a file");
        // What stands there already is read and replaced, which a device or a pipe does not bear.
        if (IsOfTheSystem(RunId.RealPath(file)))
            throw new UserError($"--out {file} is a device, a pipe or a system file: name a file elsewhere");
        if (!Directory.Exists(Path.GetDirectoryName(file)))
            throw new UserError($"--out {file} cannot be written: there is no folder {Path.GetDirectoryName(file)}");
        if (inputs.FirstOrDefault(i => i is not null && File.Exists(i) && RunId.RealPath(i) == RunId.RealPath(file)) is { } input)
            throw new UserError($"--out {file} is {input}, which the command reads: name another file");
        OutputPlace.TryFile(file);
        return file;
    }

    /// <summary>The same for a command that writes only JSON Lines.</summary>
    public static string CheckLines(string output, params IEnumerable<string?> inputs)
    {
        var file = Check(output, inputs);
        ResultLines.CheckName(file);
        return file;
    }

    /// <summary>The same for a command that can print its results; null if it is to.</summary>
    public static string? CheckUnlessPrinted(string output, params IEnumerable<string?> inputs) =>
        output is "-" or "/dev/stdout" ? null : Check(output, inputs);

    private static bool IsOfTheSystem(string path) =>
        path.StartsWith("/dev/", StringComparison.Ordinal) && !path.StartsWith("/dev/shm/", StringComparison.Ordinal)
            || path.StartsWith("/proc/", StringComparison.Ordinal);
}
