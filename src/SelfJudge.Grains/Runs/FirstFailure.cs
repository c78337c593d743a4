namespace SelfJudge.Grains.Runs;

/// <summary>Waits for tasks that all become useless when one of them fails.</summary>
internal static class FirstFailure
{
    /// <summary>
    /// Completes when all tasks have, or throws the exception of the first that fails. The prompts of a batch wait for each other, so a
    /// prompt that fails before it joins would otherwise be noticed only when the others time out.
    /// </summary>
    public static async Task OrAll(IEnumerable<Task> tasks)
    {
        await foreach (var ended in Task.WhenEach(tasks))
            await ended;
    }
}
