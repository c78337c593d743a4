namespace SelfJudge.Abstractions;

/// <summary>One entry of a prompt's timeline.</summary>
/// <param name="Host">The model host that did the work; empty if none did.</param>
[GenerateSerializer, Immutable, Alias("sj.PromptSpan")]
internal sealed record PromptSpan(string What, string Host, DateTimeOffset Began, DateTimeOffset Ended)
{
    public const string Interrupted = "Interrupted";
}
