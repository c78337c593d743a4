namespace SelfJudge.Answering;

/// <summary>What a person may want to know but that stops nothing, such as a download's progress.</summary>
internal static class Notes
{
    private static readonly AsyncLocal<Action<string>?> Listener = new();

    /// <summary>Remarks and warnings, which a console prints to its standard error.</summary>
    public static event Action<string>? Said;

    /// <summary>Summaries, which it prints to its standard output.</summary>
    public static event Action<string>? Told;

    public static void Say(string note) => (Listener.Value ?? Said)?.Invoke(note);

    public static void Tell(string summary) => (Listener.Value ?? Told)?.Invoke(summary);

    /// <summary>Gives one listener both, until the calling async method returns.</summary>
    public static void RedirectTo(Action<string> listener) => Listener.Value = listener;
}
