using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using SelfJudge.Abstractions;
using SelfJudge.Hosting.Access;

namespace SelfJudge.Hosting;

/// <summary>From where a silo's pages are reached, and by whom.</summary>
internal static class PageAccess
{
    private const int LongestRequest = 1 << 20; // a recipe has some thousand bytes

    private static readonly string[] Loopback = ["localhost", "127.0.0.1", "[::1]"];

    // What a page may load and run is ours, and no other site shows it in a frame. The dashboard sets styles on its elements.
    private static readonly (string Name, string Value)[] Headers =
    [
        ("Content-Security-Policy",
            "default-src 'self'; style-src 'self' 'unsafe-inline'; img-src 'self' data:; font-src 'self' data:; frame-ancestors 'none'; "
                + "base-uri 'none'"),
        ("X-Content-Type-Options", "nosniff"),
        ("Referrer-Policy", "no-referrer"),
        ("Cache-Control", "no-store"),
    ];

    /// <summary>Whether other machines reach them: where the silo listens, if it asks for tokens there, and else on loopback.</summary>
    public static bool IsPublic(ServerOptions options) => options.Tokens is not null && !IPAddress.IsLoopback(options.Listen);

    /// <summary>The names by which a server at an address may be asked for.</summary>
    public static string[] NamesOf(IPAddress address) => [.. Loopback, HostOf(address)];

    public static void Configure(WebApplicationBuilder builder, ServerOptions options)
    {
        var certificates = options.Credentials as ClusterCertificates;
        var certificate = certificates?.Own;
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel =>
        {
            kestrel.AddServerHeader = false;
            kestrel.Limits.MaxRequestBodySize = LongestRequest;
            if (IsPublic(options))
                kestrel.Listen(options.Listen, options.HttpPort, endpoint => endpoint.UseHttps(new HttpsConnectionAdapterOptions
                {
                    ServerCertificate = certificate,
                    ServerCertificateChain = certificates!.Issuers,
                }));
            else
                kestrel.Listen(IPAddress.Loopback, options.HttpPort);
        });
        // Else a stranger's site could have a browser on this machine read the pages for it, by a name of its own that leads here.
        builder.Services.AddHostFiltering(filter => filter.AllowedHosts =
            [.. NamesOf(options.Advertise!), .. certificate is null ? [] : NamesOf(certificate)]);
        if (options.Tokens is not { } tokens)
            return;
        builder.Services.AddSingleton(tokens);
        // A request without a token is asked for one, which is not worth logging.
        builder.Logging.AddFilter(typeof(TokenAuthentication).FullName, LogLevel.Warning);
        // AddAuthentication would bring data protection too, which tokens do not need and which writes keys into the home folder.
        new AuthenticationBuilder(builder.Services.AddWebEncoders().AddAuthenticationCore(o => o.DefaultScheme = TokenAuthentication.Name))
            .AddScheme<AuthenticationSchemeOptions, TokenAuthentication>(TokenAuthentication.Name, null);
        builder.Services.ConfigureHttpJsonOptions(json =>
        {
            json.SerializerOptions.RespectNullableAnnotations = true;
            json.SerializerOptions.RespectRequiredConstructorParameters = true;
        });
        // Routes without a policy need the role look.
        builder.Services.AddAuthorizationBuilder().SetFallbackPolicy(For(AccessRole.Look));
    }

    public static void Use(WebApplication app, ServerOptions options)
    {
        app.Use((context, next) =>
        {
            foreach (var (name, value) in Headers)
                context.Response.Headers[name] = value;
            return next(context);
        });
        app.UseHostFiltering();
        app.Use(async (context, next) =>
        {
            await next(context);
            if (context.Response is { StatusCode: StatusCodes.Status404NotFound, HasStarted: false })
                await Results.Text("There is no page at this address. / lists the jobs, and /cluster shows the cluster.\n")
                    .ExecuteAsync(context);
        });
        if (options.Tokens is null)
            return;
        app.UseAuthentication();
        app.UseAuthorization();
    }

    /// <summary>Lets those use an endpoint who have a role, where the silo asks for tokens.</summary>
    public static void Needs(this IEndpointConventionBuilder endpoint, AccessRole role, ServerOptions options)
    {
        if (options.Tokens is not null)
            endpoint.RequireAuthorization(For(role));
    }

    /// <summary>For what shows a run's texts or changes a run: where there are no tokens, only the server's own user may use it.</summary>
    public static RouteGroupBuilder Private(this WebApplication app, AccessRole role, ServerOptions options)
    {
        var group = app.MapGroup("");
        group.Needs(role, options);
        return group.AddEndpointFilter(async (call, next) =>
        {
            var request = call.HttpContext.Request;
            try
            {
                if (options.Tokens is null && !LocalUser.IsOwn(call.HttpContext) && !PageKey.IsShown(call.HttpContext))
                    throw new ForbiddenException("this is for the user who started the program: open the whole address that it "
                        + "printed; a silo's --tokens let others in");
                // No other site can make a browser send this header.
                if (options.Tokens is null && !HttpMethods.IsGet(request.Method) && request.Headers.XRequestedWith.Count == 0)
                    throw new ForbiddenException("send a header X-Requested-With");
                return await next(call);
            }
            catch (Exception e) when (!call.HttpContext.IsLostConnection(e))
            {
                HttpFailures.LogIfUnexpected(app.Services, request.Path, e);
                var status = HttpFailures.StatusOf(e);
                return call.HttpContext.Response.HasStarted ? Results.Empty : Results.Text(e.Message + "\n", statusCode: status);
            }
        });
    }

    private static AuthorizationPolicy For(AccessRole role) => new AuthorizationPolicyBuilder().RequireRole($"{role}").Build();

    private static string HostOf(IPAddress address) =>
        address.AddressFamily == AddressFamily.InterNetworkV6 ? $"[{address}]" : $"{address}";

    private static IEnumerable<string> NamesOf(X509Certificate2 certificate) =>
        certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>().SelectMany(names =>
            names.EnumerateDnsNames().Concat(names.EnumerateIPAddresses().Select(HostOf)));
}
