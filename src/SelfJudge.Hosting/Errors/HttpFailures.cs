using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace SelfJudge.Hosting;

/// <summary>How pages and the API answer and log a failure.</summary>
internal static partial class HttpFailures
{
    private const string Category = "SelfJudge.Hosting.Http";

    public static int StatusOf(Exception failure) => Failures.Classify(failure).Kind switch
    {
        FailureKind.Invalid => StatusCodes.Status400BadRequest,
        FailureKind.NotFound => StatusCodes.Status404NotFound,
        FailureKind.Forbidden => StatusCodes.Status403Forbidden,
        FailureKind.Unavailable => StatusCodes.Status503ServiceUnavailable,
        _ => StatusCodes.Status500InternalServerError,
    };

    /// <summary>Whether an exception only says that the client has left.</summary>
    public static bool IsLostConnection(this HttpContext http, Exception failure) =>
        failure is ConnectionResetException or ConnectionAbortedException
        || http.RequestAborted.IsCancellationRequested && failure is OperationCanceledException or IOException;

    public static void LogIfUnexpected(IServiceProvider services, string path, Exception failure)
    {
        var logger = services.GetRequiredService<ILoggerFactory>().CreateLogger(Category);
        if (Failures.Classify(failure).IsUnexpected)
            LogFailed(logger, failure, path);
    }

    /// <summary>For a server inside a console, which logs nothing but these failures.</summary>
    public static void AddFailedRequests(this ILoggingBuilder logging) =>
        logging.AddSimpleConsole().AddFilter((category, _) => category == Category);

    [LoggerMessage(Level = LogLevel.Error, Message = "a request to {Path} failed")]
    private static partial void LogFailed(ILogger logger, Exception failure, string path);
}
