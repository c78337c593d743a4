using Xunit.v3;

namespace SelfJudge.Tests.Shared;

/// <summary>
/// The collection of tests that use or measure the whole process: its console, notes, environment or memory. Nothing else runs beside them.
/// xUnit silently ignores a definition that is not visible outside its assembly, so this class must stay public.
/// </summary>
[CollectionDefinition(nameof(Alone), DisableParallelization = true)]
public sealed class Alone
{
    /// <summary>Fails the current test if others may run beside it.</summary>
    public static void Check() => Assert.True(TestContext.Current.TestCollection is IXunitTestCollection { DisableParallelization: true },
        "this test needs [Collection(nameof(Alone))]");
}
