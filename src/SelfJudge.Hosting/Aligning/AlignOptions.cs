using SelfJudge.Hosting.Recipes;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Hosting;

/// <summary>What to align, and with what. Each property is an option of <c>selfjudge align</c>.</summary>
public sealed record AlignOptions
{
    /// <summary>A Hugging Face folder or name. A run is continued, with its judge.</summary>
    public required string Model { get; init; }

    /// <summary>Files or folders of preference pairs, or of examples.</summary>
    public IReadOnlyList<string> Data { get; init; } = [];

    /// <summary>The column of a sheet that the model is to write. Filled rows are its examples.</summary>
    public string? Fill { get; init; }

    /// <summary>Whether examples are learned whole even if they say much that their rows do not give.</summary>
    public bool WholeTexts { get; init; }

    /// <summary>The columns that it writes from. By default the plan chooses.</summary>
    public IReadOnlyList<string> From { get; init; } = [];

    /// <summary>The system message of a task. The default is the one that all its examples have.</summary>
    public string? System { get; init; }

    /// <summary>A file of prompts for Self-Judge. The default is the prompts of the data.</summary>
    public string? Prompts { get; init; }

    /// <summary>The columns of data in an unknown layout.</summary>
    public ColumnPaths? Columns { get; init; }

    /// <summary>The run's folder. The default is a new folder under runs/.</summary>
    public string? Output { get; init; }

    /// <summary>How long the run may take. The default is an hour.</summary>
    public TimeSpan? Time { get; init; }

    /// <summary>Reward functions, written as for <c>--grader</c>.</summary>
    public IReadOnlyList<string> Graders { get; init; } = [];

    /// <summary>Graders whose verdicts are scarce, or "me" to label in a browser.</summary>
    public IReadOnlyList<string> Teachers { get; init; } = [];

    /// <summary>The most prompts that the teachers are asked about.</summary>
    public int? Labels { get; init; }

    /// <summary>How far the model may move, in nats per answer.</summary>
    public double? Kl { get; init; }

    public JudgeForm? JudgeForm { get; init; }

    /// <summary>Whether a model that can think aloud does so. The default is its template's.</summary>
    public bool? Thinking { get; init; }

    /// <summary>Whether only the top quarter of the layers is adapted.</summary>
    public bool TopLayers { get; init; }

    /// <summary>A recipe file in place of the built-in one.</summary>
    public string? Recipe { get; init; }

    /// <summary>Recipe keys, such as <c>stages.Self-Judge.steps=20</c>. They are applied last.</summary>
    public IReadOnlyList<string> Settings { get; init; } = [];

    internal FeedbackChoice Feedback => new(Graders, Teachers, Labels, Kl);

    /// <summary>All recipe keys that the user has chosen, directly or by an option.</summary>
    internal RecipeOverrides ToOverrides() =>
    [
        .. RecipeOverrides.IfGiven("data.prompts", Data.Count > 0 ? Prompts : null),
        .. RecipeOverrides.IfGiven("judge.form", JudgeForm),
        .. RecipeOverrides.IfGiven("model.thinking", Thinking),
        .. RecipeOverrides.IfGiven("data.columns", Columns),
        .. Settings,
    ];
}
