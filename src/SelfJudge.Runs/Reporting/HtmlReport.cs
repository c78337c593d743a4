using System.Text;
using System.Text.Encodings.Web;
using System.Text.Unicode;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Web;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using SelfJudge.Preferences.Evaluation;
using SelfJudge.Runs.Logs;

namespace SelfJudge.Runs.Reporting;

/// <summary>A run's page as one file that needs no server.</summary>
internal static class HtmlReport
{
    /// <summary>What can still be sent by mail.</summary>
    public const int MostBytes = 5_000_000;

    private const int MostPrompts = 200;

    // Without this encoder every letter beyond ASCII would take eight bytes.
    private static readonly ServiceProvider Services =
        new ServiceCollection().AddSingleton(HtmlEncoder.Create(UnicodeRanges.All)).BuildServiceProvider();

    /// <summary>Shows fewer of the stored prompts where their samples are long.</summary>
    public static async Task<string> Render(RunResult result, IReadOnlyList<MetricsRow> metrics, IReadOnlyList<BracketRow> prompts)
    {
        for (var count = Math.Min(MostPrompts, prompts.Count); ; count /= 2)
        {
            var html = await Render<ReportFile>(Services, new()
            {
                [nameof(ReportFile.Result)] = result,
                [nameof(ReportFile.Metrics)] = metrics,
                [nameof(ReportFile.Prompts)] = Spread(prompts, count),
            });
            if (count == 0 || Encoding.UTF8.GetByteCount(html) <= MostBytes)
                return html;
        }
    }

    /// <summary>The HTML of a component, once it has loaded what it shows.</summary>
    public static async Task<string> Render<TComponent>(IServiceProvider services, Dictionary<string, object?> parameters)
        where TComponent : IComponent
    {
        await using var renderer = new HtmlRenderer(services, NullLoggerFactory.Instance);
        return await renderer.Dispatcher.InvokeAsync(async () =>
            (await renderer.RenderComponentAsync<TComponent>(ParameterView.FromDictionary(parameters))).ToHtmlString());
    }

    /// <summary>At most so many, evenly over the run.</summary>
    public static IReadOnlyList<BracketRow> Spread(IReadOnlyList<BracketRow> prompts, int count = MostPrompts) => prompts.Count <= count
        ? prompts : [.. Enumerable.Range(0, count).Select(i => prompts[(int)((long)i * prompts.Count / count)])];
}
