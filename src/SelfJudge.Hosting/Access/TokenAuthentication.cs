using System.Net.Http.Headers;
using System.Security.Claims;
using System.Text;
using System.Text.Encodings.Web;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace SelfJudge.Hosting.Access;

/// <summary>Knows callers by their tokens. Programs send theirs as a bearer's; a person types it where the browser asks for a
/// password.</summary>
internal sealed partial class TokenAuthentication(IOptionsMonitor<AuthenticationSchemeOptions> options, ILoggerFactory loggers,
    UrlEncoder encoder, AccessTokens tokens) : AuthenticationHandler<AuthenticationSchemeOptions>(options, loggers, encoder)
{
    public const string Name = "Token";

    protected override Task<AuthenticateResult> HandleAuthenticateAsync()
    {
        if (!AuthenticationHeaderValue.TryParse(Request.Headers.Authorization, out var given))
            return Task.FromResult(AuthenticateResult.NoResult());
        var isBasic = given.Scheme.Equals("Basic", StringComparison.OrdinalIgnoreCase);
        // A browser sends a password by itself, also where the page of a stranger has it call us: that is good for looking alone.
        var caller = isBasic ? HttpMethods.IsGet(Request.Method) ? tokens.Find(PasswordOf(given.Parameter)) : null
            : given.Scheme.Equals("Bearer", StringComparison.OrdinalIgnoreCase) ? tokens.Find(given.Parameter)
            : null;
        if (caller is null)
        {
            LogRefused(Logger, Context.Connection.RemoteIpAddress?.ToString(), Request.Method, Request.Path);
            return Task.FromResult(AuthenticateResult.Fail("no such token"));
        }
        Context.Features.Set(caller);
        var claims = Enum.GetValues<AccessRole>().Where(r => r <= caller.Role).Select(r => new Claim(ClaimTypes.Role, r.ToString()))
            .Prepend(new Claim(ClaimTypes.Name, caller.Name));
        return Task.FromResult(AuthenticateResult.Success(new AuthenticationTicket(new ClaimsPrincipal(new ClaimsIdentity(claims, Name)),
            Name)));
    }

    protected override Task HandleChallengeAsync(AuthenticationProperties properties)
    {
        Response.StatusCode = StatusCodes.Status401Unauthorized;
        Response.Headers.WWWAuthenticate = "Basic realm=\"SelfJudge: your access token as the password\", charset=\"UTF-8\"";
        return Response.WriteAsync("A token is required: enter it as the password in a browser, or send the header 'Authorization: Bearer "
            + "TOKEN'.\n");
    }

    private static string? PasswordOf(string? parameter)
    {
        try
        {
            return Encoding.UTF8.GetString(Convert.FromBase64String(parameter ?? "")).Split(':', 2) is [_, var password] ? password : null;
        }
        catch (FormatException)
        {
            return null;
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "refused {Caller}, whose token is unknown: {Method} {Path}")]
    private static partial void LogRefused(ILogger logger, string? caller, string method, string path);
}
