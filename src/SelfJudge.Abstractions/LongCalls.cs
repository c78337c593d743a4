using System.Globalization;
using Orleans.Concurrency;

namespace SelfJudge.Abstractions;

/// <summary>
/// Monitors calls that may compute for any length of time. Orleans times a call from when it is sent, queueing included; these calls time
/// out on silence instead. Each carries a ticket, and the caller periodically asks the grain whether it is still working on it. Silence is
/// counted in missed checks, so the time that a machine spends asleep does not count.
/// </summary>
public sealed class LongCalls(LongCallOptions options) : IOutgoingGrainCallFilter
{
    /// <summary>The <see cref="ResponseTimeoutAttribute"/> that marks such a call: 24 days, which fits 32 bits of milliseconds.</summary>
    public const string Limit = "24.00:00:00";

    /// <summary>The key of a call's ticket in its <see cref="RequestContext"/>.</summary>
    public const string Ticket = "sj.ticket";

    private static readonly TimeSpan Marked = TimeSpan.Parse(Limit, CultureInfo.InvariantCulture);

    /// <summary>Whether a call is marked as a long call.</summary>
    public static bool IsLong(IGrainCallContext call) => call.Request.GetDefaultResponseTimeout() == Marked;

    public Task Invoke(IOutgoingGrainCallContext context) => IsLong(context) ? Follow(context) : context.Invoke();

    private async Task Follow(IOutgoingGrainCallContext context)
    {
        var ticket = Random.Shared.NextInt64();
        RequestContext.Set(Ticket, ticket);
        var call = context.Invoke();
        Task<bool>? sign = null;
        for (var missed = 0; ;)
        {
            await call.WaitAsync(options.Period).ConfigureAwait(
                ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            if (call.IsCompleted)
                break;
            missed = sign is null || sign.IsCompletedSuccessfully && await sign ? 0 : missed + 1;
            if (missed == options.MissedSigns)
            {
                call.Ignore();
                throw new TimeoutException($"{context.TargetId} gave no sign of life for {(missed * options.Period).TotalSeconds:0} s "
                    + $"while it was asked for {context.MethodName}: its silo is gone, or its device hangs");
            }
            sign = ((IAddressable)context.Grain).AsReference<ISignsOfLife>().IsWorkingOn(ticket);
            sign.Ignore();
        }
        await call;
    }
}

/// <summary>The liveness checks that decide when a long call fails.</summary>
public sealed record LongCallOptions
{
    /// <summary>The interval between liveness checks of the called grain.</summary>
    public TimeSpan Period { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>How many checks in a row may be missed before the call fails.</summary>
    public int MissedSigns { get; init; } = 10;
}

/// <summary>The grain extension through which every grain answers the liveness checks of long calls.</summary>
[Alias("sj.ISignsOfLife")]
public interface ISignsOfLife : IGrainExtension
{
    /// <summary>Whether the call has arrived, is not answered yet, and the silo's device does not hang.</summary>
    [Alias("IsWorkingOn"), AlwaysInterleave]
    Task<bool> IsWorkingOn(long ticket);
}
