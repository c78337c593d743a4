using System.Text.Json;
using System.Threading.RateLimiting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.OpenApi;
using SelfJudge.Abstractions;
using SelfJudge.Hosting.Access;
using SelfJudge.Runs.Reporting;

namespace SelfJudge.Hosting;

/// <summary>A served model.</summary>
internal sealed record ModelInfo(string Id, string Object, long Created, string OwnedBy);

/// <summary>All served models.</summary>
internal sealed record ModelList(string Object, IReadOnlyList<ModelInfo> Data);

/// <summary>Everything that served models add to a server, be it a silo's or that of <c>selfjudge serve</c>.</summary>
internal static class ServedEndpoint
{
    public static void AddServedModels(this IServiceCollection services, ServedModels models) => services
        .AddSingleton(_ => models).AddSingleton<RequestInstruments>()
        .AddSingleton(_ => new ConcurrencyLimiter(new() { PermitLimit = models.Options.MaxRequests, QueueLimit = 0 }))
        .AddOpenApi(options =>
        {
            options.ShouldInclude = route => route.RelativePath?.StartsWith("v1/", StringComparison.Ordinal) == true;
            options.AddDocumentTransformer((document, _, _) => Describe(document));
        });

    /// <param name="isAllowed">Whether a request's key or token has a role.</param>
    public static void MapServedModels(this WebApplication app, Func<HttpContext, AccessRole, bool> isAllowed)
    {
        var routes = new ApiRoutes(app, isAllowed);
        var began = app.Services.GetRequiredService<TimeProvider>().GetUtcNow().ToUnixTimeSeconds();
        ModelInfo Info(string name) => new(name, "model", began, "selfjudge");
        routes.Get("/v1/models", "List the served models.", _ => new ModelList("list", [.. routes.Models.Names.Select(Info)]));
        routes.Get("/v1/models/{**model}", "Describe a model.", request => Info(routes.Models.Find($"{request.RouteValues["model"]}")
            .Version.Model.Name));
        ChatRoutes.Map(routes);
        CompletionRoutes.Map(routes);
        ResponseRoutes.Map(routes);
        TokenizeRoutes.Map(routes);
        JudgeRoutes.Map(routes);
        FeedbackRoutes.Map(routes);
        PlayRoutes.Map(routes);
        new FileRoutes(routes).Map();
        new BatchRoutes(routes).Map();
        routes.Refuse("/v1");
        app.MapGet("/play", async () => Results.Text(await HtmlReport.Render<PlayPage>(app.Services, []), "text/html; charset=utf-8"));
        app.MapOpenApi();
    }

    // The generator knows only the application's JSON options. These routes have their own, with snake_case and without quoted numbers.
    private static Task Describe(OpenApiDocument document)
    {
        document.Info = new OpenApiInfo { Title = "SelfJudge.Actors", Version = SelfJudgeCluster.Version };
        foreach (var schema in document.Components!.Schemas!.Values.OfType<OpenApiSchema>())
        {
            schema.Required = schema.Required?.Select(JsonNamingPolicy.SnakeCaseLower.ConvertName).ToHashSet();
            schema.Properties = schema.Properties?.ToDictionary(p => JsonNamingPolicy.SnakeCaseLower.ConvertName(p.Key), p => p.Value);
            var values = schema.Properties?.Values.SelectMany(p => new[] { p, p.Items, p.Items?.AdditionalProperties }) ?? [];
            foreach (var number in values.OfType<OpenApiSchema>().Where(value => value.Pattern is not null))
                (number.Type, number.Pattern) = (number.Type & ~JsonSchemaType.String, null);
        }
        foreach (var operation in document.Paths.Values.SelectMany(path => path.Operations!.Values))
            operation.RequestBody?.Content?.Remove("*/*");
        foreach (var (route, path) in document.Paths.Where(path => path.Key.Contains('{')))
            foreach (var operation in path.Operations!.Values)
                operation.Parameters = [new OpenApiParameter
                {
                    Name = route.Split('{', '}')[1],
                    In = ParameterLocation.Path,
                    Required = true,
                    Schema = new OpenApiSchema { Type = JsonSchemaType.String },
                }];
        return Task.CompletedTask;
    }
}
