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

    /// <summary>An input that has corrections keeps only those.</summary>
    public static List<TaskExample> PreferCorrected(List<TaskExample> examples)
    {
        var byInput = examples.ToLookup(example => example.Key);
        var corrected = examples.Where(IsCorrection).Select(example => example.Key).ToHashSet();
        return [.. from example in examples
                   where IsCorrection(example) || !corrected.Contains(example.Key)
                   select IsCorrection(example) ? Replacing(example, byInput[example.Key]) : example];
    }

    /// <summary>New examples replace the earlier ones of their inputs. They come last, and are all learned.</summary>
    public static (List<TaskExample> All, List<TaskExample> Added) Merge(List<TaskExample> inherited,
        List<TaskExample> given)
    {
        var preferred = Distinct(PreferCorrected(given));
        var known = inherited.ToLookup(example => example.Key);
        var sent = preferred.ToLookup(example => example.Key);
        var added = preferred.FindAll(example => IsNew(example, [.. known[example.Key]], [.. sent[example.Key]]))
            .ConvertAll(example => Replacing(example, [.. known[example.Key], .. sent[example.Key]]));
        var replaced = added.Select(example => example.Key).ToHashSet();
        return ([.. inherited.Where(example => !replaced.Contains(example.Key)), .. added], added);
    }

    public static bool IsCorrection(TaskExample example) => example.Author == Authorship.Corrected;

    public static List<TaskExample> Distinct(List<TaskExample> examples) => [.. examples.DistinctBy(ContentOf)];

    /// <summary>The different examples that the others lack.</summary>
    public static List<TaskExample> Except(List<TaskExample> examples, List<TaskExample> others) =>
        [.. examples.ExceptBy(others.Select(ContentOf), ContentOf)];

    // Both lists have only examples of this one's input.
    private static bool IsNew(TaskExample example, List<TaskExample> known, List<TaskExample> sent)
    {
        var isSentAgain = known.ConvertAll(old => sent.Exists(other => other.Answer == old.Answer));
        // A correction may choose one of several known answers.
        if (known.Exists(old => old.Answer == example.Answer))
            return IsCorrection(example) && isSentAgain.Contains(false);
        // The model's own answer teaches too little to give up a held-out example for it.
        if (example.Author == Authorship.Confirmed && known.Exists(old => old.IsHeldOut))
            return false;
        var wasReplaced = known.Exists(old => old.Replaces?.Contains(example.Answer) == true);
        // Only a reviewer who has seen a correction can mean to go back behind it.
        var isOlder = example.Seen is { } seen && !known.Exists(old => AnswerHash.Fits(seen, old.Answer));
        var undoesCorrection = (isOlder || example.Author == Authorship.Written) && known.Exists(IsCorrection);
        return !wasReplaced || !isSentAgain.Contains(true) && !undoesCorrection;
    }

    private static TaskExample Replacing(TaskExample example, IEnumerable<TaskExample> others)
    {
        var answers = others.SelectMany(other => (other.Replaces ?? []).Append(other.Answer));
        return example with { Replaces = [.. answers.Except([example.Answer])] };
    }

    private static (string Key, string Answer) ContentOf(TaskExample example) => (example.Key, example.Answer);
}
