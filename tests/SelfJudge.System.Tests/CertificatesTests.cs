using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using SelfJudge.SystemTests.Processes;
using SelfJudge.Tests.Shared;

namespace SelfJudge.SystemTests;

/// <summary>Silos that other machines can reach.</summary>
public sealed class CertificatesTests : IDisposable
{
    private const string Host = "127.0.0.1";

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [SlowFact]
    public async Task A_cluster_that_other_machines_reach_lets_in_who_has_a_certificate_of_its_authority()
    {
        await Make("ours", Host);
        await Make("theirs", Host);
        string[] everywhere = ["--listen", "0.0.0.0", "--advertise", Host];
        await using var first = await Silo.Start(_folder, [.. everywhere, .. Tls("ours", Host), "--no-model-host"]);
        await using var second = await Silo.Start(_folder, [.. everywhere, .. Tls("ours", Host), "--primary", first.Address]);

        // By the gateway of the one that has no models: silos speak with each other too.
        var answered = await Submit(first.Gateway, Tls("ours", "ann"));
        Assert.True(answered.ExitCode == 0, answered.ToString());
        Assert.Single(File.ReadLines(_folder["answers.jsonl"]));

        File.Delete(_folder["answers.jsonl"]);
        AssertRefused(await Submit(first.Gateway), $"whoever listens at {first.Gateway} does not accept a user's secret; ");
        AssertRefused(await Submit(first.Gateway, Tls("theirs", "ann")),
            $"whoever listens at {first.Gateway} is not a silo of the cluster that {_folder["theirs/ann.pem"]} is for: ");

        // What no console of ours tries: the silo itself refuses.
        Assert.True(await IsWelcome(first.Gateway, "ours", "ann"));
        Assert.False(await IsWelcome(first.Gateway, "theirs", "ann"));
        Assert.False(await IsWelcome(first.Gateway, null, ""));
        Assert.True(await IsWelcome(first.Address, "ours", Host));
        Assert.False(await IsWelcome(first.Address, "ours", "ann"));
        Assert.Contains("ann connects from 127.0.0.1:", first.Process.Output, StringComparison.Ordinal);
        Assert.Contains("who does not have a certificate for it", first.Process.Output, StringComparison.Ordinal);
    }

    [SlowFact]
    public async Task A_cluster_with_certificates_speaks_with_its_redis_by_them()
    {
        await Make("ours", Host);
        await using var redis = await Redis.Start(_folder, "--tls-cert-file", _folder["ours/127.0.0.1.pem"], "--tls-key-file",
            _folder["ours/127.0.0.1.key"], "--tls-ca-cert-file", _folder["ours/ca.pem"]);
        await using var silo = await Silo.Start(_folder, [.. redis.Cluster("ours"), .. Tls("ours", Host)]);
        var answered = await Submit($"redis://{redis.Address}/ours", Tls("ours", "ann"));
        Assert.True(answered.ExitCode == 0, answered.ToString());
        File.Delete(_folder["answers.jsonl"]);
        AssertRefused(await Submit($"redis://{redis.Address}/ours"), $"what listens at {redis.Address} is not a Redis server, or refused "
            + $"the connection: ");
    }

    [SlowFact]
    public async Task A_silo_that_other_machines_would_reach_does_not_start_without_a_silos_certificate()
    {
        AssertRefused(await Start("--listen", "0.0.0.0", "--advertise", Host),
            "a silo that listens at 0.0.0.0 is reached from other machines, and needs certificates: ");
        AssertRefused(await Start("--listen", "0.0.0.0"), "--listen 0.0.0.0 needs --advertise ADDRESS: ");
        await Make("ours", Host);
        AssertRefused(await Start(Tls("ours", "ann")), $"{_folder["ours/ann.pem"]} is not a silo's: ");
        AssertRefused(await Start(Tls("ours", Host)[..4]), "--tls-cert, --tls-key, --tls-ca go together, and --tls-ca is missing");
        await Make("theirs", Host);
        AssertRefused(await Start([.. Tls("ours", Host)[..4], .. Tls("theirs", Host)[4..]]),
            $"{_folder["ours/127.0.0.1.pem"]} is of no use here: {_folder["theirs/ca.pem"]} has not signed it");

        Task<Ended> Start(params string[] arguments) => ConsoleProcess.Run(Programs.Silo, _folder.Path, ["--no-model-host", .. arguments]);
    }

    [Fact]
    public async Task An_authority_signs_for_more_machines_later_and_its_keys_are_its_owners()
    {
        await Make("ours", "gpu-1");
        var authority = File.ReadAllText(_folder["ours/ca.pem"]);
        await Make("ours", "gpu-2");
        Assert.Equal(authority, File.ReadAllText(_folder["ours/ca.pem"]));
        foreach (var key in Directory.GetFiles(_folder["ours"], "*.key"))
            if (!OperatingSystem.IsWindows())
                Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(key));
        using var certificate = X509CertificateLoader.LoadCertificateFromFile(_folder["ours/gpu-2.pem"]);
        Assert.True(certificate.MatchesHostname("gpu-2"));
        Assert.False(certificate.MatchesHostname("gpu-1"));
    }

    private async Task Make(string authority, string host)
    {
        var made = await _folder.Client("certificates", "--out", authority, "--host", host, "--client", "ann");
        Assert.True(made.ExitCode == 0, made.ToString());
    }

    private string[] Tls(string authority, string holder) => ["--tls-cert", _folder[$"{authority}/{holder}.pem"],
        "--tls-key", _folder[$"{authority}/{holder}.key"], "--tls-ca", _folder[$"{authority}/ca.pem"]];

    private Task<Ended> Submit(string cluster, params string[] tls) =>
        _folder.Client(["submit", _folder.Write("prompts.jsonl", """{"prompt": "where does the dog live ?"}"""), "--model",
            TestData.Path("llama"), "--template", "plain", "--samples", "2", "--max-new-tokens", "4", "--out", _folder["answers.jsonl"],
            "--cluster", cluster, .. tls]);

    // A silo says so with a byte.
    private async Task<bool> IsWelcome(string address, string? authority, string holder)
    {
        using var own = authority is null ? null
            : X509Certificate2.CreateFromPemFile(_folder[$"{authority}/{holder}.pem"], _folder[$"{authority}/{holder}.key"]);
        using var connection = new TcpClient();
        await connection.ConnectAsync(IPEndPoint.Parse(address));
        await using var tls = new SslStream(connection.GetStream(), false, (_, certificate, _, _) => certificate is not null);
        try
        {
            await tls.AuthenticateAsClientAsync(new SslClientAuthenticationOptions
            {
                TargetHost = "silo.selfjudge.internal",
                ClientCertificates = own is null ? null : [own],
            });
            return await tls.ReadAsync(new byte[1]) == 1;
        }
        catch (Exception e) when (e is IOException or AuthenticationException)
        {
            return false;
        }
    }

    private static void AssertRefused(Ended ended, string beginning)
    {
        Assert.True(ended.ExitCode == 1, ended.ToString());
        Assert.StartsWith(beginning, ended.Errors, StringComparison.Ordinal);
        Assert.Equal(1, ended.Errors.Count(c => c == '\n'));
    }
}
