using SelfJudge.Client.Cluster;

namespace SelfJudge.Client.Tests.Cluster;

public sealed class ClusterLogTests
{
    [Theory]
    [InlineData("host-0 has joined", "host-0 has joined")]
    [InlineData("fail: SelfJudge.Grains.Runs.RunGrain[-7] stages[1] failed System.IO.IOException: full", "stages[1] failed")]
    [InlineData("warn: Orleans.Messaging[100] no answer", null)]
    [InlineData("fail: Orleans.Providers.MemoryAdapterReceiver`1[[Serializer, Orleans.Streaming, Version=10.0.0.0]].queue-0[1] lost", null)]
    public void The_brief_log_has_only_our_own_messages(string line, string? shown) => Assert.Equal(shown, ClusterLog.Brief(line));
}
