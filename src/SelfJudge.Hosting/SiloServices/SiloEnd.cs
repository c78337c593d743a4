using SelfJudge.CommandLine;

namespace SelfJudge.Hosting;

/// <summary>Ends a silo's process with a reason. Orleans would abort it, which looks like a native crash.</summary>
internal sealed class SiloEnd : IFatalErrorHandler
{
    public bool IsUnexpected(Exception exception) => true;

    public void OnFatalException(object? sender = null, string? context = null, Exception? exception = null)
    {
        Console.Error.WriteLine(context?.Contains("I am dead", StringComparison.Ordinal) == true
            ? "the cluster has declared this silo dead, because it was paused, cut off or replaced: start it again"
            : $"this silo cannot go on: {context} {exception}");
        Termination.EndNow(CommandLineProgram.Failed);
    }
}
