using Npgsql;
using static SelfJudge.Hosting.Clustering.ClusterStore;

namespace SelfJudge.Hosting.Clustering;

/// <summary>Follows or refuses those of libpq's variables for encryption that Npgsql would ignore.</summary>
internal static class PostgresTls
{
    public const string Authority = "PGSSLROOTCERT";

    private static readonly string[] Unsupported = ["PGSSLCRL", "PGSSLCRLDIR", "PGSSLMINPROTOCOLVERSION"];

    /// <param name="hasCertificates">A cluster with certificates always verifies its server.</param>
    /// <exception cref="IOException">A variable cannot be followed.</exception>
    public static void Apply(NpgsqlConnectionStringBuilder connection, bool hasCertificates)
    {
        if (Array.Find(Unsupported, name => Variable(name) is not null) is { } unsupported)
            throw new IOException($"{unsupported} is not supported: unset it to connect without that check");
        var mode = Choice<SslMode>("PGSSLMODE", "disable, allow, prefer, require, verify-ca or verify-full")
            ?? (Variable("PGREQUIRESSL") == "1" ? SslMode.Require : SslMode.Prefer);
        var authority = Variable(Authority);
        if (mode == SslMode.Require && authority is not null)
            mode = SslMode.VerifyCA;
        connection.SslMode = hasCertificates ? SslMode.VerifyFull : mode;
        var isVerified = connection.SslMode >= SslMode.VerifyCA || authority == "system";
        if (isVerified && authority is not null && !File.Exists(authority))
            throw new IOException($"{Authority}={authority}: name a PEM file of authorities");
        connection.ChannelBinding =
            Choice<ChannelBinding>("PGCHANNELBINDING", "disable, prefer or require") ?? ChannelBinding.Prefer;
    }

    private static T? Choice<T>(string name, string known)
        where T : struct, Enum
    {
        if (Variable(name) is not { } text)
            return null;
        var word = text.Replace("-", "", StringComparison.Ordinal);
        return word.All(char.IsAsciiLetter) && Enum.TryParse<T>(word, ignoreCase: true, out var value) ? value
            : throw new IOException($"{name}={text}: write {known}");
    }
}
