using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Http;
using SelfJudge.Abstractions;
using SelfJudge.Answering;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Preferences.Judging;

namespace SelfJudge.Hosting;

/// <summary>A failed request.</summary>
internal sealed record ErrorResponse(ErrorDetail Error);

/// <summary>What went wrong, and what to do.</summary>
/// <param name="Param">The key of the request that is to blame.</param>
internal sealed record ErrorDetail(string Message, string Type, string? Param, string? Code);

/// <summary>Ends a request with an error in OpenAI's shape.</summary>
internal sealed partial class ApiException(int status, string message, string? param = null, string? code = null) : Exception(message)
{
    public int Status => status;

    public ErrorResponse Response => new(new ErrorDetail(TemplatesFolder().Replace(Message, ""), status switch
    {
        StatusCodes.Status429TooManyRequests => "rate_limit_error",
        < StatusCodes.Status500InternalServerError => "invalid_request_error",
        _ => "server_error",
    }, param, code));

    public static ApiException Invalid(string param, string problem) => new(StatusCodes.Status400BadRequest, $"{param}: {problem}", param);

    public static ApiException NotFound(string kind, string id) => new(StatusCodes.Status404NotFound, $"there is no {kind} '{id}'");

    /// <summary>What a client is told of a failure; null for an unexpected one.</summary>
    public static ApiException? Of(Exception failure) => failure switch
    {
        ApiException known => known,
        BadHttpRequestException bad => new(bad.StatusCode, bad.Message),
        PromptTooLongException => new(StatusCodes.Status400BadRequest, failure.Message, null, "context_length_exceeded"),
        // The values of a request reach the libraries as arguments.
        ArgumentException and not ArgumentNullException => new(StatusCodes.Status400BadRequest, failure.Message),
        IOException { Source: "Microsoft.AspNetCore.WebUtilities" } => Invalid("file", "the form is cut short"),
        GraderException => new(StatusCodes.Status502BadGateway, failure.Message),
        HostBusyException => new(StatusCodes.Status429TooManyRequests, failure.Message, null, "rate_limit_exceeded"),
        // Here the user who can put it right is the server's operator, not the client.
        UserError => new(StatusCodes.Status503ServiceUnavailable, failure.Message),
        _ => Failures.Classify(failure).IsUnexpected ? null : new(HttpFailures.StatusOf(failure), failure.Message),
    };

    // A template's errors begin with its path, and a client must not learn the server's folders.
    [GeneratedRegex(@"^[^\n]*?[/\\](?=[^/\\]+(\.jinja|, chat_template): )")]
    private static partial Regex TemplatesFolder();
}
