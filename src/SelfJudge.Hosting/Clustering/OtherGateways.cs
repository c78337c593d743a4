using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using Orleans.Messaging;
using SelfJudge.Abstractions;

namespace SelfJudge.Hosting.Clustering;

/// <summary>
/// Lets a client try again when its first gateway fails. The store names a dead or frozen silo until the other silos have missed it.
/// </summary>
internal sealed class OtherGateways(IGatewayListProvider gateways, Credentials credentials, TimeProvider time)
    : IClientConnectionRetryFilter
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2), Pause = TimeSpan.FromMilliseconds(500);

    /// <exception cref="AuthenticationException">A silo refuses the credentials, so another attempt would not help.</exception>
    public async Task<bool> ShouldRetryConnectionAttempt(Exception exception, CancellationToken cancellationToken)
    {
        var known = await gateways.GetGateways();
        if (known.Count == 0)
            return false;
        await Task.WhenAll(known.Select(gateway => Answers(gateway, cancellationToken)));
        await Task.Delay(Pause, time, cancellationToken);
        return true;
    }

    /// <summary>Whether any silo that the store names lets this client in.</summary>
    public async Task<bool> DoesAnyAnswer() =>
        (await Task.WhenAll((await gateways.GetGateways()).Select(gateway => Answers(gateway, CancellationToken.None)))).Contains(true);

    private async Task<bool> Answers(Uri gateway, CancellationToken cancellation)
    {
        using var patience = new CancellationTokenSource(Patience, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(patience.Token, cancellation);
        try
        {
            await credentials.Try(IPEndPoint.Parse($"{gateway.Host}:{gateway.Port}"), either.Token);
            return true;
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException)
        {
            // It is dead, or frozen: the system still accepts connections for a frozen process, which never answers.
            return false;
        }
    }
}
