using System.Net;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Connections;
using Orleans.Connections.Security;

namespace SelfJudge.Abstractions;

/// <summary>
/// Mutual TLS: all silos and clients of a cluster, on any machine, hold certificates from one authority. A certificate's DNS names give its
/// holder's role, not its location, because silos know each other by addresses that may change.
/// </summary>
public sealed class ClusterCertificates : Credentials
{
    /// <summary>The DNS names that identify a certificate's holder as a silo or as a client.</summary>
    public const string SiloName = "silo.selfjudge.internal", ClientName = "client.selfjudge.internal";

    // In TLS 1.3 a caller is done before the silo has looked at his certificate; this tells him that it was taken.
    private static readonly byte[] Welcome = [1];

    private readonly string _file;
    private readonly X509Certificate2Collection _authorities;

    // Sends the issuers along with the certificate; null if there are none.
    private readonly SslStreamCertificateContext? _chain;

    private ClusterCertificates(string file, X509Certificate2 own, X509Certificate2Collection authorities)
    {
        _file = file;
        Own = own;
        _authorities = authorities;
        Issuers = [.. ReadAll(file).Skip(1)];
        _chain = Issuers.Count == 0 ? null : SslStreamCertificateContext.Create(own, Issuers, offline: true);
    }

    /// <summary>The certificate of this process, with its key.</summary>
    public X509Certificate2 Own { get; }

    /// <summary>The intermediate authorities that follow the certificate in its file.</summary>
    internal X509Certificate2Collection Issuers { get; }

    public override string Called => "a certificate for it";

    /// <summary>Loads the certificates from PEM files.</summary>
    /// <param name="isSilo">Whether this process is a silo.</param>
    /// <exception cref="IOException">A file cannot be read, or the cluster would reject the certificate.</exception>
    public static ClusterCertificates Open(string certificate, string key, string authority, bool isSilo)
    {
        var authorities = ReadAuthorities(authority);
        var opened = new ClusterCertificates(certificate, Read($"{certificate} with the key {key}", () => WithKey(certificate, key)),
            authorities);
        using var chain = new X509Chain { ChainPolicy = opened.Trust() };
        chain.ChainPolicy.ExtraStore.AddRange(opened.Issuers);
        if (!chain.Build(opened.Own))
            throw new IOException($"{certificate} is of no use here: "
                + (chain.ChainStatus.Any(s => s.Status == X509ChainStatusFlags.NotTimeValid)
                    ? $"it is valid from {opened.Own.NotBefore:yyyy-MM-dd} to {opened.Own.NotAfter:yyyy-MM-dd}"
                    : chain.ChainElements.Any(link => authorities.Contains(link.Certificate))
                        && chain.ChainStatus.Any(s => s.Status == X509ChainStatusFlags.PartialChain)
                    ? $"{authority} holds only an intermediate authority: add its root"
                    : $"{authority} has not signed it"));
        return !isSilo || opened.Own.MatchesHostname(SiloName) ? opened
            : throw new IOException($"{certificate} is not a silo's: it is not made out to {SiloName}");
    }

    /// <summary>The TLS options for calling a server whose certificate is issued to the given name or address.</summary>
    public SslClientAuthenticationOptions To(string name) => new()
    {
        TargetHost = name,
        ClientCertificates = [Own],
        ClientCertificateContext = _chain,
        CertificateChainPolicy = Trust(),
    };

    /// <summary>Trusts only the authorities in a PEM file.</summary>
    /// <exception cref="IOException">The file holds none.</exception>
    internal static X509ChainPolicy TrustIn(string file) => TrustIn(ReadAuthorities(file));

    public override void Show(IConnectionBuilder connections)
    {
        connections.UseClientTls(new TlsOptions
        {
            LocalCertificate = Own,
            ClientCertificateMode = RemoteCertificateMode.RequireCertificate,
            SslProtocols = SslProtocols.None, // the system's choice
            OnAuthenticateAsClient = (_, options) =>
            {
                options.TargetHost = SiloName;
                var tls = (SslClientAuthenticationOptions)options.SslClientAuthenticationOptions;
                tls.CertificateChainPolicy = Trust();
                tls.ClientCertificateContext = _chain;
            },
        });
        connections.Use(next => async connection =>
        {
            await HearWelcome(connection.Transport.Input.AsStream(leaveOpen: true), connection.RemoteEndPoint, connection.ConnectionClosed);
            await next(connection);
        });
    }

    public override void Demand(IConnectionBuilder connections, bool ofSilos, Action<EndPoint?> refused)
    {
        connections.Use(next => async connection =>
        {
            await next(connection);
            if (connection.Features.Get<ITlsApplicationProtocolFeature>() is null)
                refused(connection.RemoteEndPoint);
        });
        connections.UseServerTls(new TlsOptions
        {
            LocalCertificate = Own,
            SslProtocols = SslProtocols.None,
            OnAuthenticateAsServer = (_, options) =>
            {
                var tls = (SslServerAuthenticationOptions)options.SslServerAuthenticationOptions;
                tls.CertificateChainPolicy = Trust();
                tls.ServerCertificateContext = _chain;
                // A caller that resumes a session does not send its issuers again, and would be refused.
                tls.AllowTlsResume = false;
                if (_chain is not null)
                    tls.ServerCertificateSelectionCallback = null;
            },
            RemoteCertificateValidation = (certificate, _, errors) => errors == SslPolicyErrors.None
                && (certificate.MatchesHostname(SiloName) || (!ofSilos && certificate.MatchesHostname(ClientName))),
        });
        connections.Use(next => async connection =>
        {
            await connection.Transport.Output.WriteAsync(Welcome, connection.ConnectionClosed);
            await next(connection);
        });
    }

    private protected override async Task Try(Stream connection, EndPoint silo, Func<Stream, Task> talk, CancellationToken cancellation)
    {
        await using var tls = new SslStream(connection);
        try
        {
            await tls.AuthenticateAsClientAsync(To(SiloName), cancellation);
        }
        catch (Exception e) when (e is IOException or AuthenticationException)
        {
            throw new AuthenticationException($"whoever listens at {silo} is not a silo of the cluster that {_file} is for: "
                + $"{e.Message}", e);
        }
        await HearWelcome(tls, silo, cancellation);
        await talk(tls);
    }

    private async Task HearWelcome(Stream input, EndPoint? silo, CancellationToken cancellation)
    {
        try
        {
            await input.ReadExactlyAsync(new byte[Welcome.Length], cancellation);
        }
        catch (IOException e)
        {
            throw new AuthenticationException($"the silo at {silo} does not accept the certificate {_file}", e);
        }
    }

    // Only the cluster's authority is trusted, not the system's. Certificates are never revoked.
    private X509ChainPolicy Trust() => TrustIn(_authorities);

    private static X509ChainPolicy TrustIn(X509Certificate2Collection authorities)
    {
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true
        };
        policy.CustomTrustStore.AddRange(authorities);
        return policy;
    }

    private static X509Certificate2Collection ReadAuthorities(string file) =>
        ReadAll(file) is [_, ..] all ? all : throw new IOException($"{file} holds no certificate of an authority");

    private static X509Certificate2Collection ReadAll(string file) => Read(file, () =>
    {
        var read = new X509Certificate2Collection();
        read.ImportFromPemFile(file);
        return read;
    });

    private static X509Certificate2 WithKey(string certificate, string key)
    {
        var read = X509Certificate2.CreateFromPemFile(certificate, key);
        if (!OperatingSystem.IsWindows())
            return read;
        // There, TLS does not take keys that are in memory only.
        using (read)
            return X509CertificateLoader.LoadPkcs12(read.Export(X509ContentType.Pkcs12), null);
    }

    private static T Read<T>(string what, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception e) when (e is CryptographicException or IOException or UnauthorizedAccessException)
        {
            throw new IOException($"{what} cannot be used: {e.Message}", e);
        }
    }
}
