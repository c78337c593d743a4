namespace SelfJudge.Grains.Placement;

/// <summary>Explains why a run went on without a model host.</summary>
internal static class HostFailure
{
    /// <summary>The text for the user. For an unreachable host, Orleans' own exception only describes its internal messages.</summary>
    public static string Say(Exception failure) => failure is OrleansException or TimeoutException ? "it did not answer" : failure.Message;
}
