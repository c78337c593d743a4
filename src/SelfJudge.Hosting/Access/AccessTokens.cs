using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using SelfJudge.Grains.Runs;

namespace SelfJudge.Hosting.Access;

/// <summary>The HTTP permissions of a token's holder. Each role includes those before it.</summary>
public enum AccessRole { Metrics, Look, Submit, Administer }

/// <summary>An HTTP caller, identified by an access token.</summary>
/// <param name="Quota">The limits on what the caller's runs may use at once.</param>
public sealed record Caller(string Name, AccessRole Role, CallerQuota Quota);

/// <summary>
/// The HTTP access tokens, from a file of lines <c>NAME ROLE TOKEN [RUNS [PROMPTS]]</c>. Tokens are long and random, so they cannot be
/// guessed. Only their hashes are kept in memory, so the timing of a look-up reveals nothing about them.
/// </summary>
public sealed class AccessTokens
{
    private const int Shortest = 32;
    private const UnixFileMode Others = UnixFileMode.OtherRead | UnixFileMode.OtherWrite;

    private static readonly Dictionary<string, AccessRole> Roles =
        Enum.GetValues<AccessRole>().ToDictionary(r => $"{r}".ToLowerInvariant());

    private readonly Dictionary<string, Caller> _callers = new(StringComparer.Ordinal);

    private AccessTokens()
    {
    }

    /// <exception cref="IOException">The file is unreadable, is accessible to other users, or has an invalid line. The message does not
    /// quote the line.</exception>
    public static AccessTokens Open(string file)
    {
        if (!OperatingSystem.IsWindows() && (File.GetUnixFileMode(file) & Others) != 0)
            throw new IOException($"{file} holds tokens, and everybody on this machine can read it: chmod 600 {file}, and make new ones");
        var tokens = new AccessTokens();
        foreach (var (index, line) in File.ReadLines(file).Index())
        {
            var parts = line.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
            if (parts.Length == 0 || parts[0].StartsWith('#'))
                continue;
            if (tokens.Add(parts) is { } problem)
                throw new IOException($"{file}:{index + 1}: {problem}");
        }
        return tokens._callers.Count > 0 ? tokens : throw new IOException($"{file} holds no access token: write a line NAME ROLE TOKEN");
    }

    /// <summary>Whether any token may submit runs.</summary>
    public bool MaySubmit => _callers.Values.Any(c => c.Role >= AccessRole.Submit);

    /// <summary>The caller that a token belongs to; null if the token is unknown.</summary>
    public Caller? Find(string? token) => token is null ? null : _callers.GetValueOrDefault(HashOf(token));

    private string? Add(string[] parts)
    {
        if (parts is not [var name, var role, var token, .. var most] || most.Length > 2)
            return "write NAME ROLE TOKEN, optionally followed by a limit of concurrent runs and a limit of prompts";
        if (!Roles.TryGetValue(role, out var known))
            return $"roles are {string.Join(", ", Roles.Keys)}";
        int?[] quota = [.. most.Select(m => int.TryParse(m, NumberStyles.None, CultureInfo.InvariantCulture, out var n) ? n : 0),
            null, null];
        if (quota.Contains(0))
            return "the limits of runs and prompts after the token must be 1 or more";
        return token.Length < Shortest ? $"an access token has {Shortest} characters or more: 'openssl rand -hex 32' makes one"
            : _callers.TryAdd(HashOf(token), new Caller(name, known, new CallerQuota(quota[0], quota[1]))) ? null
            : "another line has the same token";
    }

    private static string HashOf(string token) => Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(token)));
}
