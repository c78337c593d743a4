using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using SelfJudge.Grains.Runs;

namespace SelfJudge.Hosting.Access;

/// <summary>What the holder of a token may do over HTTP: each role may what those before it may, too.</summary>
public enum AccessRole { Metrics, Look, Submit, Administer }

/// <summary>Somebody whose token is known.</summary>
/// <param name="Quota">What the runs that he began may come to at once.</param>
public sealed record Caller(string Name, AccessRole Role, CallerQuota Quota);

/// <summary>
/// Who may do what over HTTP: a file of lines <c>NAME ROLE TOKEN [RUNS [PROMPTS]]</c>. Tokens are long and random, so that nobody
/// finds one by trying; in memory they are hashes, by which the time that a look-up takes says nothing of them.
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

    /// <exception cref="IOException">The file cannot be read, or others can read it, or a line is wrong; the message does not repeat
    /// it.</exception>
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

    /// <summary>Whether any of them may have runs made.</summary>
    public bool MaySubmit => _callers.Values.Any(c => c.Role >= AccessRole.Submit);

    /// <summary>Whose a token is; null where nobody's.</summary>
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
