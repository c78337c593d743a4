using System.Data.Common;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Http;
using Polly.Timeout;
using SelfJudge.Abstractions;
using SelfJudge.Answering;
using SelfJudge.Answering.Replies;
using SelfJudge.Hosting.Clustering;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Judging;
using StackExchange.Redis;

namespace SelfJudge.Hosting;

/// <summary>Whose fault a failure is.</summary>
internal enum FailureKind
{
    /// <summary>The caller's input is wrong.</summary>
    Invalid,
    NotFound,
    Forbidden,

    /// <summary>A silo, store, device or service cannot do the work.</summary>
    Unavailable,

    /// <summary>The machine refused, as with a full disk or a port that is taken.</summary>
    Environment,
    Bug,
}

/// <summary>What an exception means.</summary>
/// <param name="IsTransient">Whether the same work may succeed if it is tried again.</param>
internal readonly record struct Failure(FailureKind Kind, bool IsTransient = false)
{
    /// <summary>Whether a server must log it with its stack.</summary>
    public bool IsUnexpected => Kind is FailureKind.Environment or FailureKind.Bug;
}

/// <summary>The one rule for exceptions. Consoles, pages, the API and batches only map its result.</summary>
internal static class Failures
{
    public static Failure Classify(Exception failure) => failure switch
    {
        PromptFailedException { InnerException: { } cause } => Classify(cause),
        TypeInitializationException when failure.GetBaseException() is DllNotFoundException cause => Classify(cause),
        NotFoundException => new(FailureKind.NotFound),
        ForbiddenException => new(FailureKind.Forbidden),
        RegexMatchTimeoutException => new(FailureKind.Bug),
        OrleansException or TimeoutException or DbException or RedisException or NoModelHostException
            or UnknownModelException or HostBusyException or TimeoutRejectedException =>
            new(FailureKind.Unavailable, IsTransient: true),
        // Their own clients have already tried again wherever that can help.
        ChatEndpointException or GraderException or ReplyChangedException or HostMemoryException
            or DeviceFailedException => new(FailureKind.Unavailable),
        UserError or RefusedException or RunFolderException or RecipeException or DataException or InvalidDataException
            or PromptTooLongException or BadHttpRequestException => new(FailureKind.Invalid),
        IOException or UnauthorizedAccessException or SocketException or AuthenticationException
            or DllNotFoundException => new(FailureKind.Environment),
        _ => new(FailureKind.Bug),
    };

    /// <summary>What a program prints before it ends; null for a bug.</summary>
    public static string? Explain(Exception failure)
    {
        if (Classify(failure).Kind == FailureKind.Bug)
            return null;
        if (failure.GetBaseException() is (StoreException or DllNotFoundException) and var cause)
            return cause.Message;
        var message = failure.Message.Replace(" See InnerException", "", StringComparison.Ordinal);
        // Orleans puts the stack of a rejected call into its message.
        return failure is OrleansException or TimeoutException
            ? $"the cluster no longer answers: {message.Split('\n')[0].TrimEnd()}" : message;
    }
}
