using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using SelfJudge.Hosting.Clustering;

namespace SelfJudge.Hosting.Tests;

public sealed class StoreWatchTests : IDisposable
{
    private readonly AnsweringServer _server = new();
    private readonly StoreWatch _watch;

    public StoreWatchTests() =>
        _watch = new StoreWatch(NewProbe(), TimeProvider.System, NullLogger<StoreWatch>.Instance);

    public void Dispose()
    {
        _watch.Dispose();
        _server.Dispose();
    }

    [Fact]
    public async Task What_fails_at_the_moment_its_store_goes_is_not_seen_however_much_it_is()
    {
        Assert.False(await _watch.Explains());

        _server.Dispose();
        Assert.DoesNotContain(false, await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => _watch.Explains())));
        using var log = new Messages();
        using var filter = new OutageLogFilter(log, () => _watch);
        foreach (var category in new[] { "Orleans.Runtime", "SelfJudge.Hosting" })
            filter.CreateLogger(category).Log(LogLevel.Warning, 0, category, null, (text, _) => text);
        Assert.Equal("SelfJudge.Hosting", await log.First.Task);
    }

    [Fact]
    public async Task Whoever_logs_does_not_wait_for_the_store_and_the_message_comes_later()
    {
        _server.Hangs = true;
        var time = new FakeTimeProvider();
        using var watch = new StoreWatch(NewProbe(), time, NullLogger<StoreWatch>.Instance);
        using var log = new Messages();
        using var filter = new OutageLogFilter(log, () => watch);
        filter.CreateLogger("Orleans.Runtime").Log(LogLevel.Warning, 0, "late", null, (text, _) => text);
        Assert.False(log.First.Task.IsCompleted);
        time.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal("late", await log.First.Task.WaitAsync(TimeSpan.FromMinutes(1), TestContext.Current.CancellationToken));
    }

    [Fact]
    public async Task What_fails_while_its_store_takes_connections_and_hangs_is_not_seen()
    {
        Assert.False(await _watch.Explains());

        _server.Hangs = true;
        while (!await _watch.Explains())
            await Task.Delay(50, TestContext.Current.CancellationToken);
    }

    [Fact]
    public async Task A_connection_that_breaks_says_nothing_of_the_store()
    {
        for (var connections = 1; connections <= 3; connections++)
        {
            do
                Assert.False(await _watch.Explains());
            while (_server.Connections < connections);
            await Task.Delay(50, TestContext.Current.CancellationToken);
            _server.Break();
        }
    }

    private StoreProbe NewProbe() => new(new RedisStore(_server.Address));

    private sealed class Messages : ILoggerProvider, ILogger
    {
        public TaskCompletionSource<string> First { get; } = new();

        public ILogger CreateLogger(string categoryName) => this;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception,
            Func<TState, Exception?, string> formatter) => First.TrySetResult(formatter(state, exception));

        public void Dispose() => First.TrySetCanceled();
    }

    /// <summary>Answers every line, as a Redis does a PING.</summary>
    private sealed class AnsweringServer : IDisposable
    {
        private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
        private readonly ConcurrentBag<TcpClient> _connections = [];

        public AnsweringServer()
        {
            _listener.Start();
            Address = new DnsEndPoint("127.0.0.1", ((IPEndPoint)_listener.LocalEndpoint).Port);
            _ = Serve();
        }

        public DnsEndPoint Address { get; }
        public bool Hangs { get; set; }
        public int Connections => _connections.Count;

        public void Break()
        {
            foreach (var connection in _connections)
                connection.Dispose();
        }

        public void Dispose()
        {
            _listener.Stop();
            Break();
        }

        private async Task Serve()
        {
            while (true)
            {
                var connection = await _listener.AcceptTcpClientAsync();
                _connections.Add(connection);
                _ = Answer(connection.GetStream());
            }
        }

        private async Task Answer(NetworkStream connection)
        {
            using var lines = new StreamReader(connection);
            while (await lines.ReadLineAsync() is not null)
                if (!Hangs)
                    await connection.WriteAsync("+PONG\r\n"u8.ToArray());
        }
    }
}
