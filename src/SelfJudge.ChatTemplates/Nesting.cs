using System.Runtime.CompilerServices;

namespace SelfJudge.ChatTemplates;

/// <summary>
/// One level of blocks, expressions, macro calls or values. Levels are counted, because what fits on the stack depends on the thread and
/// on how the code was compiled.
/// </summary>
internal readonly ref struct Nesting(int outer)
{
    /// <summary>This many levels fit on a stack of 1 MB even in unoptimized code. Published templates need a few dozen.</summary>
    public const int Limit = 500;

    [ThreadStatic]
    private static int _depth;

    public static string Refusal => $"the template nests too deeply; the limit is {Limit} levels";

    /// <exception cref="InsufficientExecutionStackException">The limit is reached.</exception>
    public static Nesting Enter()
    {
        // A caller with an unusually small stack still gets an error instead of a crash.
        if (_depth == Limit || !RuntimeHelpers.TryEnsureSufficientExecutionStack())
            throw new InsufficientExecutionStackException();
        return new Nesting(_depth++);
    }

    public void Dispose() => _depth = outer;
}
