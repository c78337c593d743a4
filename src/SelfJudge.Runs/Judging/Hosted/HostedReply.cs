using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace SelfJudge.Runs.Judging;

/// <summary>
/// A passing failure is tried again, one of a prompt costs its verdict, and a lasting one ends the job.
/// </summary>
internal enum HostedFailure { None, Passing, OfPrompt, Lasting }

/// <summary>What a server made of a request.</summary>
/// <param name="Status">That of the error, also if it came inside a success; 0 if there was no response.</param>
/// <param name="Text">The body of an answer, or the reason for a failure.</param>
internal sealed partial record HostedReply(HostedFailure Failure, int Status, string Text)
{
    /// <summary>A server that asks for a longer wait has a daily quota.</summary>
    public static readonly TimeSpan LongestWait = TimeSpan.FromMinutes(10);

    private const int LongestReason = 600;

    /// <summary>How long the server asks to be left alone.</summary>
    public TimeSpan? Wait { get; init; }

    public bool IsRateLimit => this is { Failure: HostedFailure.Passing, Status: 429 };

    /// <param name="key">It is removed from the reason.</param>
    public static HostedReply Of(int status, string body, TimeSpan? wait, string? key)
    {
        var json = FirstOf(Parsed(body));
        var choice = FirstOf(Member(json, "choices"));
        var error = Member(json, "error") ?? Member(choice, "error");
        if (status is >= 200 and < 300)
        {
            var finish = $"{Member(choice, "finish_reason")}";
            if (FilteredFinish().IsMatch(finish) || $"{Member(Member(choice, "message"), "refusal")}" != "")
                return new(HostedFailure.OfPrompt, status, "a content filter");
            var isBroken = finish is "error" or "abort" or "insufficient_system_resource"
                || Member(json, "choices") is not null && choice is null;
            if (error is null && !isBroken || Member(json, "scores") is not null)
                return new(HostedFailure.None, status, body);
            if (int.TryParse($"{Member(error, "code")}", out var code) && code is >= 400 and < 600)
                status = code;
            else if (RateLimit().IsMatch($"{error}"))
                status = 429;
        }
        var said = error?.ToString() ?? body;
        var reason = (Member(error, "message") ?? Member(json, "message") ?? error)?.ToString() ?? body;
        return new(KindOf(status, said, wait), status, Shown(reason, key)) { Wait = wait ?? WaitIn(said) };
    }

    // A quota of a minute may speak of plans and billing too, so those words decide nothing.
    private static HostedFailure KindOf(int status, string said, TimeSpan? wait) => status switch
    {
        _ when wait > LongestWait || NoCredit().IsMatch(said) => HostedFailure.Lasting,
        429 when said.Contains("request too large", StringComparison.OrdinalIgnoreCase) => HostedFailure.OfPrompt,
        429 when wait is null && Daily().IsMatch(said) => HostedFailure.Lasting,
        413 => HostedFailure.OfPrompt,
        < 300 or 400 or 403 or 422 or 451 or 500 when AboutTheText().IsMatch(said) => HostedFailure.OfPrompt,
        < 300 => Refusal().IsMatch(said) ? HostedFailure.Lasting : HostedFailure.Passing,
        408 or 409 or 425 or 429 or 498 or >= 500 and not (501 or 505) => HostedFailure.Passing,
        _ => HostedFailure.Lasting,
    };

    private static TimeSpan? WaitIn(string said) => NamedWait().Match(said) is { Success: true } named
        ? TimeSpan.FromSeconds(double.Parse(named.Groups["seconds"].Value, CultureInfo.InvariantCulture)) : null;

    private static string Shown(string reason, string? key)
    {
        reason = Blanks().Replace(key is null ? reason : reason.Replace(key, "***", StringComparison.Ordinal), " ")
            .Trim();
        return reason.Length > LongestReason ? reason[..LongestReason] + "…" : reason;
    }

    private static JsonElement? Parsed(string body)
    {
        try
        {
            // Writing it out finds halves of surrogate pairs, which no text can be read from.
            return JsonSerializer.SerializeToElement(JsonElement.Parse(body));
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return null;
        }
    }

    private static JsonElement? FirstOf(JsonElement? json) =>
        json is { ValueKind: JsonValueKind.Array } list
            ? list.EnumerateArray().Cast<JsonElement?>().FirstOrDefault() : json;

    private static JsonElement? Member(JsonElement? json, string name) =>
        json is { ValueKind: JsonValueKind.Object } map && map.TryGetProperty(name, out var value)
            && value.GetRawText() is not ("null" or "false" or "\"\"" or "{}") ? value : null;

    [GeneratedRegex("filter|safety|prohibited|blocklist|recitation|refusal|guardrail|sensitive|spii",
        RegexOptions.IgnoreCase)]
    private static partial Regex FilteredFinish();

    [GeneratedRegex("content.?(filter|policy|management|exists risk)|invalid_prompt|moderation"
        + "|data_inspection|block_?reason|prohibited.content|context.(length|window|size)"
        + "|(?<!(took|taking) )too long|input token count", RegexOptions.IgnoreCase)]
    private static partial Regex AboutTheText();

    [GeneratedRegex("insufficient.(quota|balance|credit|funds)|credit balance|billing_|spend(ing)?.limit",
        RegexOptions.IgnoreCase)]
    private static partial Regex NoCredit();

    [GeneratedRegex("per.?day|daily", RegexOptions.IgnoreCase)]
    private static partial Regex Daily();

    [GeneratedRegex("rate.?limit|resource_exhausted", RegexOptions.IgnoreCase)]
    private static partial Regex RateLimit();

    [GeneratedRegex("invalid|not.found|authenticat|authoriz|permission|unexpected endpoint", RegexOptions.IgnoreCase)]
    private static partial Regex Refusal();

    [GeneratedRegex(@"(retry|try again) (in|after) (?<seconds>[0-9]{1,2}(\.[0-9]+)?) ?s", RegexOptions.IgnoreCase)]
    private static partial Regex NamedWait();

    [GeneratedRegex(@"[\s\p{Cc}]+")]
    private static partial Regex Blanks();
}
