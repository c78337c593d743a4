using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.WebUtilities;
using SelfJudge.Grains.Monitoring;

namespace SelfJudge.Hosting;

/// <summary>A part of a page that shows the cluster's view.</summary>
public abstract class ViewPart : ComponentBase
{
    /// <summary>The id of the job that this part shows, if any.</summary>
    [Parameter]
    public string? Job { get; set; }

    [CascadingParameter]
    private protected ClusterView View { get; set; } = null!;

    private protected List<PromptCell> Prompts => field ??= [.. View.Prompts.Where(prompt => prompt.Job == Job)];

    private protected List<SiloView> Hosts => field ??= [.. View.Silos.Where(silo => silo.HasModelHost)];

    private protected static string GrainsLink(string kind = "", string? silo = null, string? job = null, string? calls = null) =>
        QueryHelpers.AddQueryString("/cluster/grains",
            new Dictionary<string, string?> { ["kind"] = kind, ["silo"] = silo, ["job"] = job, ["calls"] = calls });

    private protected static string Lower(Enum value) => $"{value}".ToLowerInvariant();

    private protected static string Width(double share) => $"width:{100 * Math.Clamp(share, 0, 1):0.#}%";
}

/// <summary>The actors of a job as a diagram, with counts, rates and queues.</summary>
public sealed partial class ActorFlow;

/// <summary>What each device did in the last minute.</summary>
public sealed partial class DeviceLanes;

/// <summary>A cell for every prompt grain of a job.</summary>
public sealed partial class PromptCells;

/// <summary>A card for every silo.</summary>
public sealed partial class SiloCards;

/// <summary>Calls, latency and failures by kind of grain.</summary>
public sealed partial class GrainKinds;
