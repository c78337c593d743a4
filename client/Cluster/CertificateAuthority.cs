using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using SelfJudge.Abstractions;

namespace SelfJudge.Client.Cluster;

/// <summary>An authority of one's own in a folder: it signs the certificates of a cluster's silos and clients, and nothing else.</summary>
internal sealed class CertificateAuthority : IDisposable
{
    private const string Name = "ca";
    private const int Years = 10, YearsOfHolders = 2;

    private static readonly Oid Serving = new("1.3.6.1.5.5.7.3.1"), Calling = new("1.3.6.1.5.5.7.3.2");

    private readonly string _folder;
    private readonly X509Certificate2 _certificate;

    private CertificateAuthority(string folder, X509Certificate2 certificate) => (_folder, _certificate) = (folder, certificate);

    /// <summary>Whether a machine or a person may be called so, whose certificate's file then is, too.</summary>
    public static bool IsName(string name) => name != Name && Uri.CheckHostName(name) != UriHostNameType.Unknown;

    /// <summary>The authority in a folder; it is made where there is none.</summary>
    /// <exception cref="CryptographicException">What is there is none, or its key is another's.</exception>
    public static CertificateAuthority OpenOrMake(string folder)
    {
        var (certificate, key) = FilesOf(folder, Name);
        if (File.Exists(certificate))
            return new CertificateAuthority(folder, X509Certificate2.CreateFromPemFile(certificate, key));
        Directory.CreateDirectory(folder);
        using var made = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=SelfJudge cluster authority", made, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, true, 0, true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign | X509KeyUsageFlags.CrlSign, true));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, false));
        var signed = request.CreateSelfSigned(Today, Today.AddYears(Years));
        Write(folder, Name, signed, made);
        return new CertificateAuthority(folder, signed);
    }

    /// <summary>Makes a machine's certificate, by which its silos are let in, and browsers know their pages.</summary>
    /// <returns>The file; its key is beside it.</returns>
    public string IssueSilo(string host, string[] aliases) => Issue(host, [Serving, Calling], names =>
    {
        names.AddDnsName(ClusterCertificates.SiloName);
        foreach (var name in aliases.Prepend(host))
            if (IPAddress.TryParse(name, out var address))
                names.AddIpAddress(address);
            else
                names.AddDnsName(name);
    });

    /// <summary>Makes the certificate by which somebody's consoles are let in.</summary>
    /// <returns>The file; its key is beside it.</returns>
    public string IssueClient(string name) => Issue(name, [Calling], names => names.AddDnsName(ClusterCertificates.ClientName));

    public void Dispose() => _certificate.Dispose();

    // A day before today, so that a machine whose clock is late takes it.
    private static DateTimeOffset Today => new DateTimeOffset(TimeProvider.System.GetUtcNow().Date, TimeSpan.Zero).AddDays(-1);

    private string Issue(string name, OidCollection uses, Action<SubjectAlternativeNameBuilder> makeOut)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        makeOut(names);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(false, false, 0, true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature, true));
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension(uses, false));
        request.CertificateExtensions.Add(names.Build());
        request.CertificateExtensions.Add(X509AuthorityKeyIdentifierExtension.CreateFromCertificate(_certificate, true, false));
        DateTimeOffset end = Today.AddYears(YearsOfHolders), last = _certificate.NotAfter;
        using var signed = request.Create(_certificate, Today, end < last ? end : last, RandomNumberGenerator.GetBytes(16));
        return Write(_folder, name, signed, key);
    }

    private static (string Certificate, string Key) FilesOf(string folder, string name) =>
        (Path.Combine(folder, $"{name}.pem"), Path.Combine(folder, $"{name}.key"));

    private static string Write(string folder, string name, X509Certificate2 certificate, ECDsa key)
    {
        var (file, keyFile) = FilesOf(folder, name);
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows())
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        // One that is there may be open to others: it is replaced, not written to.
        File.Delete(keyFile);
        using (var writer = new StreamWriter(keyFile, options))
            writer.WriteLine(key.ExportPkcs8PrivateKeyPem());
        File.WriteAllText(file, certificate.ExportCertificatePem() + "\n");
        return file;
    }
}
