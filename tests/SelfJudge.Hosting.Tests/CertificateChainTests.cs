using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using SelfJudge.Abstractions;
using SelfJudge.Hosting.Clustering;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Hosting.Tests;

public sealed class CertificateChainTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly DateTimeOffset _now = DateTimeOffset.UtcNow;

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_silo_and_a_client_with_different_issuers_need_only_share_their_root()
    {
        using var root = Issue("root", null);
        using X509Certificate2 one = Issue("one", root), two = Issue("two", root);
        Issue(ClusterCertificates.SiloName, one).Dispose();
        Issue(ClusterCertificates.ClientName, two).Dispose();
        var options = new ServerOptions { ModelHost = null, LogToConsole = false };
        await using var silo = SelfJudgeServer.Build(options with { Credentials = Open(ClusterCertificates.SiloName, "root") });
        await silo.StartAsync();
        var gateway = new IPEndPoint(IPAddress.Loopback, silo.Options.GatewayPort);
        var credentials = Open(ClusterCertificates.ClientName, "root");
        // A resumed TLS session brings no issuers. Orleans' retries would hide that it is refused.
        for (var connection = 0; connection < 5; connection++)
            await credentials.Try(gateway, TestContext.Current.CancellationToken);
        using var client = await new ClusterConnection(gateway, null, "", credentials, TimeProvider.System).Open();
        await client.StopAsync();

        Assert.EndsWith("add its root", Assert.Throws<IOException>(() => Open(ClusterCertificates.SiloName, "one")).Message);
        Assert.EndsWith("not signed it", Assert.Throws<IOException>(() => Open(ClusterCertificates.SiloName, "two")).Message);
    }

    private ClusterCertificates Open(string name, string authority) =>
        ClusterCertificates.Open(_folder.In(name), _folder.In($"{name}.key"), _folder.In(authority), isSilo: false);

    // A name with dots is a holder's, whose file also has its issuer.
    private X509Certificate2 Issue(string name, X509Certificate2? issuer)
    {
        var isHolder = name.Contains('.');
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(!isHolder, false, 0, true));
        var (from, to) = (_now.AddDays(-1), _now.AddDays(1));
        var issued = issuer is null ? request.CreateSelfSigned(from, to)
            : request.Create(issuer, from, to, Guid.NewGuid().ToByteArray()).CopyWithPrivateKey(key);
        File.WriteAllLines(_folder.In(name), [issued.ExportCertificatePem(), isHolder ? issuer!.ExportCertificatePem() : ""]);
        File.WriteAllText(_folder.In($"{name}.key"), key.ExportPkcs8PrivateKeyPem());
        return issued;
    }
}
