using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Http;

namespace SelfJudge.Hosting;

/// <summary>The base class of pages. A page loads its data and is then rendered once.</summary>
public abstract class PageBase : ComponentBase
{
    /// <summary>The run id in the page's URL; empty if there is none.</summary>
    [Parameter]
    public string Id { get; set; } = "";

    /// <summary>The batch id in the page's URL; empty if there is none.</summary>
    [Parameter]
    public string Batch { get; set; } = "";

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
}

/// <summary>The layout that all pages share.</summary>
public sealed partial class PageFrame;

/// <summary>The buttons that prune and delete a run.</summary>
public sealed partial class RemovalButtons;

/// <summary>All jobs.</summary>
public sealed partial class RunListPage;

/// <summary>Several runs' results, settings and curves side by side.</summary>
public sealed partial class ComparePage;

/// <summary>A run: its report, or what it is doing.</summary>
public sealed partial class RunPage;

/// <summary>A prompt's samples and their tournament, as it is played.</summary>
public sealed partial class BracketPage;

/// <summary>A page for browsing and searching the samples that a run learned from.</summary>
public sealed partial class SamplesPage;

/// <summary>A person's blind choices, compared with the judge's.</summary>
public sealed partial class JudgePage;

/// <summary>A page on which a person labels pairs for a run, one at a time.</summary>
public sealed partial class LabelPage;

/// <summary>The end of the label page, where a person tries the trained model.</summary>
public sealed partial class ModelTrial;

/// <summary>A page for prompting a served model and watching its tournament.</summary>
public sealed partial class PlayPage;

/// <summary>The actors, devices, silos and events of the cluster.</summary>
public sealed partial class ClusterPage;

/// <summary>The current activity of one prompt grain, or its result in a batch.</summary>
public sealed partial class PromptPage;

/// <summary>A run's prompt, from its samples to the step that learned from it.</summary>
public sealed partial class RunPromptPage;

/// <summary>The prompts that a run has kept, with their answers.</summary>
public sealed partial class RunPromptsPage;

/// <summary>Who did what for a prompt, and when.</summary>
public sealed partial class PromptTimeline;

/// <summary>The runs that a run continues.</summary>
public sealed partial class LineageCard;

/// <summary>The answers of several runs, side by side.</summary>
public sealed partial class AnswersCompared;

/// <summary>A batch: its progress, grains and answers.</summary>
public sealed partial class BatchPage;

/// <summary>A task's answers by their doubt, to be accepted or corrected.</summary>
public sealed partial class ReviewPage;

/// <summary>The form for a new batch.</summary>
public sealed partial class NewBatchPage;

/// <summary>The activations of the cluster, by how long they have waited.</summary>
public sealed partial class GrainsPage;

/// <summary>One grain: its silo, state and recent calls.</summary>
public sealed partial class GrainPage;

/// <summary>One silo: its figures, grains and log.</summary>
public sealed partial class SiloPage;

/// <summary>A table of activations.</summary>
public sealed partial class GrainTable;

/// <summary>The state of a job or a silo, in a word and a colour.</summary>
public sealed partial class StateBadge;

/// <summary>A button that leads to the form for a new batch.</summary>
public sealed partial class SubmitHelp;

/// <summary>The class that Razor generates for the pages' shared imports.</summary>
public partial class _Imports;
