using SelfJudge.Hosting.Sessions;
using SelfJudge.Runs.Folders;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Client.Tests;

public sealed class RunAddressTests : IDisposable
{
    // Above the most that Linux gives: no process has it.
    private const int Gone = 4_194_305;

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    private RunAddress? Written(string json)
    {
        File.WriteAllText(_folder.In("silo.json"), json);
        return RunAddress.Find(new RunFolder(_folder.Path));
    }

    private static string Json(int process, string cluster = "127.0.0.1:30000") =>
        $$"""{"run_id":"r","process_id":{{process}},"cluster":"{{cluster}}","dashboard":""}""";

    [Theory]
    [InlineData("10.0.0.7:30001")]
    [InlineData("redis://store:6379/ours")]
    public void An_address_is_read_as_it_was_written(string cluster)
    {
        var (run, address) = (new RunFolder(_folder.Path),
            new RunAddress("r", Environment.ProcessId, ClusterAddress.Parse(cluster) with { Tls = new("a", "b", "c") },
            "http://127.0.0.1:1/"));
        address.Write(run);
        Assert.Equal(address, RunAddress.Find(run));
        Assert.Equal(cluster, address.Cluster!.ToString());
    }

    [Fact]
    public void One_of_a_process_that_is_gone_is_none_and_one_of_a_cluster_needs_no_process()
    {
        Assert.Null(RunAddress.Find(new RunFolder(_folder.Path)));
        Assert.NotNull(Written(Json(Environment.ProcessId)));
        Assert.Null(Written(Json(Gone)));
        Assert.NotNull(Written(Json(RunAddress.Elsewhere)));
    }

    [Fact]
    public void One_that_cannot_be_read_is_none()
    {
        Assert.Null(Written("{"));
        Assert.Null(Written("{}"));
        foreach (var cluster in new[] { "", "nowhere:30000", "127.0.0.1", "127.0.0.1:0", "127.0.0.1:65536", "redis://store/ours" })
            Assert.Null(Written(Json(RunAddress.Elsewhere, cluster)));
        Assert.Null(Written("""{"run_id":"r","process_id":0,"cluster":null,"dashboard":""}"""));
    }
}
