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
    }

    public void Dispose()
    {
        ChatEndpoint.Waiting -= Say;
        Notes.Said -= Say;
    }

    private static void Say(string note) => Console.Error.WriteWrapped(note);
}
