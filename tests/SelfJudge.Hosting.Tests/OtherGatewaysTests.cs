using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using Microsoft.Extensions.Time.Testing;
using Orleans.Messaging;
using SelfJudge.Abstractions;
using SelfJudge.Hosting.Clustering;

namespace SelfJudge.Hosting.Tests;

public sealed class OtherGatewaysTests : IDisposable
{
    private static readonly TimeSpan Hung = TimeSpan.FromMinutes(1);

    private readonly TcpListener _silo = new(IPAddress.Loopback, 0);

    public OtherGatewaysTests() => _silo.Start();

    public void Dispose() => _silo.Dispose();

    [Fact]
    public async Task A_frozen_silo_that_never_answers_does_not_hold_up_the_next_attempt() =>
        Assert.True(await Retries(TimeProvider.System, _silo));

    [Fact]
    public async Task A_frozen_silo_does_not_count_as_one_that_answers() =>
        Assert.False(await new OtherGateways(new Gateways([_silo]), UserSecret.OpenOrMake(), TimeProvider.System).DoesAnyAnswer()
            .WaitAsync(Hung));

    [Fact]
    public async Task A_silo_that_refuses_the_credentials_is_named()
    {
        var retries = Retries(new FakeTimeProvider(), _silo);
        using var connection = await _silo.AcceptSocketAsync();
        connection.Shutdown(SocketShutdown.Send);
        var refusal = await Assert.ThrowsAsync<AuthenticationException>(() => retries);
        Assert.Contains($"{_silo.LocalEndpoint}", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_cluster_without_silos_is_not_tried_again() => Assert.False(await Retries(TimeProvider.System));

    private static Task<bool> Retries(TimeProvider time, params TcpListener[] silos) =>
        new OtherGateways(new Gateways(silos), UserSecret.OpenOrMake(), time)
            .ShouldRetryConnectionAttempt(new TimeoutException(), default).WaitAsync(Hung);

    private sealed class Gateways(TcpListener[] silos) : IGatewayListProvider
    {
        public TimeSpan MaxStaleness => TimeSpan.Zero;

        public bool IsUpdatable => false;

        public Task InitializeGatewayListProvider() => Task.CompletedTask;

        public Task<IList<Uri>> GetGateways() =>
            Task.FromResult<IList<Uri>>([.. silos.Select(silo => new Uri($"gwy.tcp://{silo.LocalEndpoint}/0"))]);
    }
}
