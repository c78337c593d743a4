using System.Globalization;
using System.Net;
using System.Text.RegularExpressions;

namespace SelfJudge.Answering.Hub;

/// <summary>What the hub says in the headers of a response that it refuses.</summary>
internal static partial class HubRefusal
{
    private const int LongestReason = 400;

    /// <summary>Why a repository is not given out, and what to do.</summary>
    public static UserError Of(HttpResponseMessage response, HubRepository repository, HubSettings settings)
    {
        var (what, remedy) = Header(response, "X-Error-Code") switch
        {
            "GatedRepo" => ("is gated", settings.Token is null ? "ask for access on its page, and set HF_TOKEN"
                : "ask for access on its page with the token's account, and check that the token may read gated repositories"),
            "RevisionNotFound" => ("is no revision of that repository", "name one of its branches, tags or commits after the @"),
            "EntryNotFound" => ("lacks a file that the hub lists", "check HF_ENDPOINT, or try again"),
            _ => ("is not on this machine, and the hub does not give it out", settings.Token is null
                ? "check the name; if it is private or gated, ask for access on its page and set HF_TOKEN"
                : "check the name, and that the token is valid and may read it"),
        };
        if (response.StatusCode == HttpStatusCode.Unauthorized && settings.Token is not null)
            remedy += "; if the token has expired, run 'hf auth login' or set a new HF_TOKEN";
        // The text goes to a terminal.
        var reason = string.Concat(Header(response, "X-Error-Message").Where(c => !char.IsControl(c)).Take(LongestReason));
        return new UserError($"{repository} {what} (status {(int)response.StatusCode}; {settings.TokenState}): {remedy}"
            + (reason.Length > 0 ? $". The hub says: {reason}" : ""));
    }

    /// <summary>The same for the server to which the hub has sent a download. It gets no token.</summary>
    public static UserError OfStorage(HttpResponseMessage response, HubRepository repository, Uri address) =>
        new($"the hub gives out {repository}, but its storage at {address.Authority} refuses a file (status "
            + $"{(int)response.StatusCode}): check that no proxy or firewall blocks that host, and run the same command again");

    /// <summary>When a rate limit ends; null if the response does not say.</summary>
    public static TimeSpan? EndOfLimit(HttpResponseMessage response) =>
        Reset().Match(Header(response, "RateLimit")) is { Success: true } reset
            ? TimeSpan.FromSeconds(int.Parse(reset.Groups["seconds"].Value, CultureInfo.InvariantCulture))
            : response.Headers.RetryAfter?.Delta ?? response.Headers.RetryAfter?.Date - TimeProvider.System.GetUtcNow();

    private static string Header(HttpResponseMessage response, string name) =>
        response.Headers.TryGetValues(name, out var values) ? string.Join(", ", values) : "";

    [GeneratedRegex(@";\s*t\s*=\s*(?<seconds>[0-9]{1,9})")]
    private static partial Regex Reset();
}
