namespace SelfJudge.Answering;

/// <summary>What the user can put right: printed as it is, without a stack trace.</summary>
#pragma warning disable CA1710 // It is named for whose error it is.
public class UserError(string message, Exception? cause) : Exception(message, cause)
{
    public UserError(string message)
        : this(message, null)
    {
    }
}
#pragma warning restore CA1710

/// <summary>No silo of the cluster has a model host.</summary>
public sealed class NoModelHostException() : UserError("the cluster has no model host: start a silo with one");
