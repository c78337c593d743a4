using System.Runtime.CompilerServices;
using Xunit.v3;

namespace SelfJudge.Tests.Shared;

/// <summary>An explicit test. Its trait lets <c>dotnet test</c> leave it out without listing it as skipped.</summary>
internal sealed class SlowFactAttribute : FactAttribute, ITraitAttribute
{
    public SlowFactAttribute([CallerFilePath] string? sourceFilePath = null,
        [CallerLineNumber] int sourceLineNumber = -1)
        : base(sourceFilePath, sourceLineNumber) => Explicit = true;

    public IReadOnlyCollection<KeyValuePair<string, string>> GetTraits() => [new("Speed", "Slow")];
}

/// <inheritdoc cref="SlowFactAttribute"/>
internal sealed class SlowTheoryAttribute : TheoryAttribute, ITraitAttribute
{
    public SlowTheoryAttribute([CallerFilePath] string? sourceFilePath = null,
        [CallerLineNumber] int sourceLineNumber = -1)
        : base(sourceFilePath, sourceLineNumber) => Explicit = true;

    public IReadOnlyCollection<KeyValuePair<string, string>> GetTraits() => [new("Speed", "Slow")];
}

/// <summary>A test that <c>dotnet test</c> leaves out if there is no folder of third parties' data.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class ThirdPartyDataAttribute : Attribute, ITraitAttribute
{
    public IReadOnlyCollection<KeyValuePair<string, string>> GetTraits() => [new("Data", "ThirdParty")];
}
