namespace SelfJudge.Answering.Answers;

/// <summary>Shows a person how long work is getting on.</summary>
internal interface IProgressView
{
    void Say(string line);

    /// <summary>Begins a phase. Returns what is to be told how many items are done, after each.</summary>
    /// <param name="what">The items, as in "12/80 pairs judged".</param>
    Action<int> Count(string what, int before, int count);
}
