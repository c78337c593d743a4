using SelfJudge.Preferences.Randomness;
using SelfJudge.Preferences.Tasks;

namespace SelfJudge.Preferences.Data.Tasks;

/// <summary>Decides which examples a run has, and which of them it holds out.</summary>
internal static class ExampleSets
{
    private const int MostHeldOut = 200;

    /// <summary>Holds out a share of the inputs, each with all its examples.</summary>
    public static List<TaskExample> Split(List<TaskExample> examples, TaskRecipe task, ulong seed)
    {
        var inputs = examples.DistinctBy(example => example.Key).ToList();
        var shuffled = CounterRandom.Permutation(inputs.Count, Seeds.Derive(seed, "split")).Select(i => inputs[i]);
        // Labels are held out by their shares, and each keeps an example to be learned from.
        if (task.Answers == AnswerKind.Label)
            shuffled = from label in shuffled.GroupBy(example => example.Answer)
                       from example in label.Skip(1).Index()
                       orderby (example.Index + 1.0) / label.Count()
                       select example.Item;
        var count = Math.Min(MostHeldOut, (int)Math.Round(task.HeldOut * inputs.Count));
        var heldOut = shuffled.Take(count).Select(example => example.Key).ToHashSet();
        return examples.ConvertAll(example => example with { IsHeldOut = heldOut.Contains(example.Key) });
    }

    /// <summary>New examples replace the earlier ones of their inputs. They come last, and are all learned.</summary>
    public static (List<TaskExample> All, List<TaskExample> Added) Merge(List<TaskExample> inherited,
        List<TaskExample> given)
    {
        var added = Except(given, inherited);
        var replaced = added.Select(example => example.Key).ToHashSet();
        return ([.. inherited.Where(example => !replaced.Contains(example.Key)), .. added], added);
    }

    /// <summary>The different examples that the others lack.</summary>
    public static List<TaskExample> Except(List<TaskExample> examples, List<TaskExample> others) =>
        [.. examples.ExceptBy(others.Select(ContentOf), ContentOf)];

    private static (string Key, string Answer) ContentOf(TaskExample example) => (example.Key, example.Answer);
}
