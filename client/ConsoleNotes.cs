using SelfJudge.Answering;
using SelfJudge.Runs.Judging;

namespace SelfJudge.Client;

/// <summary>Prints what the libraries have to say, until it is disposed.</summary>
internal sealed class ConsoleNotes : IDisposable
{
    public ConsoleNotes()
    {
        ChatEndpoint.Waiting += Say;
        Notes.Said += Say;
        Notes.Told += Tell;
    }

    public void Dispose()
    {
        ChatEndpoint.Waiting -= Say;
        Notes.Said -= Say;
        Notes.Told -= Tell;
    }

    private static void Tell(string summary) => Console.Out.WriteWrapped(summary);

    public static void Say(string note) => Console.Error.WriteWrapped(note);
}
