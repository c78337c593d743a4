namespace SelfJudge.Answering;

/// <summary>What a person may want to know but that stops nothing, such as a download's progress. A console prints it.</summary>
internal static class Notes
{
    public static event Action<string>? Said;

    public static void Say(string note) => Said?.Invoke(note);
}
