using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Http;

namespace SelfJudge.Hosting;

/// <summary>A page: it loads what it shows, and is then rendered once.</summary>
public abstract class PageBase : ComponentBase
{
    /// <summary>The run in its address; empty where there is none.</summary>
    [Parameter]
    public string Id { get; set; } = "";

    [Parameter]
    public IQueryCollection Query { get; set; } = QueryCollection.Empty;

    [Inject]
    private protected RunCatalog Catalog { get; set; } = null!;

    private protected RunEntry Run { get; private set; } = null!;

    public override async Task SetParametersAsync(ParameterView parameters)
    {
        parameters.SetParameterProperties(this);
        if (Id.Length > 0)
            Run = await Catalog.Find(Id);
        await Load();
        await base.SetParametersAsync(ParameterView.Empty);
    }

    private protected abstract Task Load();

    private protected int? Number(string name) => int.TryParse(Query[name], out var number) ? number : null;

    private protected static string Duration(double? seconds) => seconds switch
    {
        null or 0 => "",
        < 120 => $"{seconds:0} s",
        < 7200 => $"{seconds / 60:0} min",
        _ => $"{seconds / 3600:0.0} h",
    };
}

/// <summary>What all pages have around their content.</summary>
public sealed partial class PageFrame;

/// <summary>The buttons that prune and delete a run.</summary>
public sealed partial class RemovalButtons;

/// <summary>All runs.</summary>
public sealed partial class RunListPage;

/// <summary>Several runs' curves over each other.</summary>
public sealed partial class ComparePage;

/// <summary>A run: its report, or what it is doing.</summary>
public sealed partial class RunPage;

/// <summary>A prompt's samples and their tournament, as it is played.</summary>
public sealed partial class BracketPage;

/// <summary>What a run learned from, to browse and search.</summary>
public sealed partial class SamplesPage;

/// <summary>A person's blind choices, compared with the judge's.</summary>
public sealed partial class JudgePage;

/// <summary>A person asks a served model, and watches its tournament.</summary>
public sealed partial class PlayPage;

/// <summary>Silos and model hosts.</summary>
public sealed partial class ClusterPage;

/// <summary>What Razor makes of the imports of all pages.</summary>
public partial class _Imports;
