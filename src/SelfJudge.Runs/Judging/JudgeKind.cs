using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Runs.Judging;

/// <summary>
/// A kind of judge that is not a model on a model host. A recipe names one as <c>KIND:ARGUMENT</c>. To add a kind, derive from this class
/// and register it on every silo with <c>AddJudge</c>.
/// </summary>
public abstract class JudgeKind
{
    /// <summary>The kinds that every silo and the console have.</summary>
    public static IReadOnlyList<JudgeKind> BuiltIn { get; } = [new OracleKind(), new EndpointKind(), new LengthKind()];

    /// <summary>The name before the colon: two or more lower-case letters, digits and hyphens.</summary>
    public abstract string Name { get; }

    public abstract JudgeAbilities Abilities { get; }

    /// <summary>Opens a judge, which many prompts then ask at once. It is disposed if it is disposable and belongs to one run.</summary>
    /// <param name="judge">A <see cref="JudgeRef.Registered"/>, for all kinds but the oracle and endpoints.</param>
    /// <exception cref="RecipeException">The argument is not valid for this kind; the message says what to write.</exception>
    public abstract IJudge Open(JudgeRef judge);

    /// <summary>Finds out before a run's first step whether the judge will work. By default it is only opened.</summary>
    /// <param name="prompt">One of the run's prompts.</param>
    public virtual Task Check(JudgeRef judge, IReadOnlyList<Turn> prompt)
    {
        (Open(judge) as IDisposable)?.Dispose();
        return Task.CompletedTask;
    }

    /// <summary>The kind of a judge that is no model.</summary>
    /// <exception cref="RecipeException">It is none of these kinds.</exception>
    internal static JudgeKind Of(JudgeRef judge, IReadOnlyList<JudgeKind> kinds) => kinds.LastOrDefault(k => k.Name == judge.Kind)
        ?? throw new RecipeException($"judge {judge.Name}: there is no kind of judge '{judge.Kind}'; known are "
            + $"{string.Join(", ", kinds.Select(k => k.Name))}. A silo registers further kinds with AddJudge, and a model folder is "
            + $"written as a path, such as ./{judge.Name}");
}
