using System.Globalization;
using SelfJudge.Answering;

namespace SelfJudge.Hosting;

/// <summary>Gives a call from any program the surroundings that it has in the console.</summary>
internal static class LibraryCall
{
    /// <summary>Runs work off the caller's thread, and hands its notes to the caller.</summary>
    /// <exception cref="UserError">Any failure that is no bug, in the console's words.</exception>
    public static Task<T> Run<T>(Func<Task<T>> work, IProgress<RunUpdate>? progress, CancellationToken cancellation) =>
        Task.Run(async () =>
        {
            // Notes and errors spell their numbers as the console's do.
            CultureInfo.CurrentCulture = CultureInfo.InvariantCulture;
            if (progress is not null)
                Notes.RedirectTo(note => progress.Report(new RunUpdate(note)));
            try
            {
                return await work();
            }
            catch (Exception e) when (e is not UserError && Failures.Explain(e) is { } message)
            {
                throw new UserError(message, e);
            }
        }, cancellation);
}
