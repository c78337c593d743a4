using SelfJudge.Answering.Models;
using SelfJudge.Preferences.Recipes;

namespace SelfJudge.Hosting;

/// <summary>A model, and the name by which requests ask for it.</summary>
/// <param name="Model">A run, a model folder, an adapter folder or a name on the Hugging Face hub.</param>
public sealed record ServedModel(string Name, string Model)
{
    /// <summary>A PEFT adapter folder to load on top of the model.</summary>
    public string? Adapter { get; init; }

    /// <summary>Scales the adapter in answers: 0 is the base model, and 1 or null the model as trained.</summary>
    public double? Strength { get; init; }

    /// <summary>The size of the tournament behind each chat answer, unless a request gives another.</summary>
    /// <remarks>If it is not set, a model that can rewrite a faulty answer does so.</remarks>
    public int Samples
    {
        get => NamedSamples ?? 1;
        init => NamedSamples = value;
    }

    internal int? NamedSamples { get; init; }

    /// <summary>Whether a task's row gets the text that a person has written or confirmed for its record.</summary>
    public bool Recall { get; init; } = true;

    /// <summary>The name or file of a dialogue template; null is the model's own.</summary>
    public string? Template { get; init; }

    /// <summary>Whether the model thinks before it answers; null leaves that to its run or template.</summary>
    public bool? Thinking { get; init; }

    /// <summary>The name or file of a judge template; null is the run's own, or hh-helpful for a model folder.</summary>
    public string? JudgeTemplate { get; init; }

    /// <summary>The form of its judge, and the settings of a probe.</summary>
    public JudgeChoice Judge { get; init; } = new();

    /// <summary>Whether its <c>generation_config.json</c> gives the sampling settings that a request leaves out.</summary>
    public bool UsesGenerationConfig { get; init; }

    /// <summary>The silo graders that decide the model's tournaments instead of its own judge.</summary>
    public IReadOnlyList<GraderRecipe> Graders { get; init; } = [];
}

/// <summary>Which models answer over HTTP, and within what limits.</summary>
public sealed record ServeOptions(IReadOnlyList<ServedModel> Models)
{
    /// <summary>The most samples that one request may ask for, over all its prompts, choices and tournaments.</summary>
    public const int MostSamples = 256;

    /// <summary>Requests that may be under way at once. One more is refused with 429.</summary>
    public int MaxRequests { get; init; } = 256;

    /// <summary>The folder in which chat answers and the feedback on them are kept; null keeps nothing.</summary>
    public string? Keep { get; init; }

    /// <summary>What clients are told when a file or a batch is accepted; null if these outlast the server.</summary>
    internal string? WarningOfLoss { get; init; }

    /// <summary>The time after which a request is given up.</summary>
    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromMinutes(10);
}
