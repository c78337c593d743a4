namespace SelfJudge.Runs.Reviews;

/// <summary>Numbered texts, each of which is written once.</summary>
internal interface IReviewStore
{
    /// <summary>Null if there is no such text.</summary>
    Task<string?> Read(string part, int number);

    /// <summary>Returns false if another writer was first, and otherwise once the text is safe.</summary>
    Task<bool> Add(string part, int number, string text);
}
