using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Settings;

namespace SelfJudge.Preferences.Recipes;

/// <summary>What a run takes over from an earlier one. It copies all of it before its first step.</summary>
public sealed record ContinuationRecipe
{
    [Setting("The earlier run's folder.", IsRequired = true)]
    public string Run { get; init; } = "";

    [Setting("The name among stages of the earlier run's result. Training begins with its weights.", IsRequired = true)]
    public string Policy { get; init; } = "";

    [Setting("Stages of earlier runs, which this run may name as its reference, judge or baseline.")]
    public IReadOnlyList<InheritedStage> Stages { get; init; } = [];

    [Setting("From revision 6 on, compare the run with the earlier one on held-out prompts, and reject it if it is "
        + "worse. Drift rejects it in any case.")]
    public bool Yardstick { get; init; } = true;

    [Setting("From revision 7 on, a task's row gets the text that a person has written or confirmed for its record.")]
    public bool Recall { get; init; } = true;

    [Setting("The earlier run's sampling, if a batch has its own. The finished model and later runs go back to it.")]
    public SamplingOptions? Sampling { get; init; }

    [Setting("The line's usual rate. Later runs go back to it after a batch or a rejected run.", AtLeast = 0,
        AtMost = 1_000_000)]
    public double? LearningRate { get; init; }
}

/// <summary>A stage that an earlier run has finished.</summary>
public sealed record InheritedStage
{
    [Setting("The stage's name.", IsRequired = true)]
    public string Name { get; init; } = "";

    [Setting("How it was trained.", IsRequired = true)]
    public StageMethod Method { get; init; }

    [Setting("The stage that it started from.")]
    public string? From { get; init; }

    [Setting("The adapter that it added.")]
    public AdapterRecipe? Adapter { get; init; }

    [Setting("Its own judge templates.")]
    public IReadOnlyList<string>? JudgeTemplates { get; init; }

    internal static InheritedStage Of(StageRecipe stage) => new()
    {
        Name = stage.Name,
        Method = stage.Method,
        From = stage.From,
        Adapter = stage.Adapter,
        JudgeTemplates = stage.JudgeTemplates,
    };

    internal StageRecipe ToStage() =>
        new() { Name = Name, Method = Method, From = From, Adapter = Adapter, JudgeTemplates = JudgeTemplates };
}

/// <summary>A batch of prompts in the run's folder. The run answers each once, in order, and learns from it.</summary>
public sealed record BatchRecipe
{
    [Setting("The name of the file that was submitted.", IsRequired = true)]
    public string Name { get; init; } = "";

    [Setting("How many prompts it has.", AtLeast = 1, IsRequired = true)]
    public int Prompts { get; init; }

    [Setting("The most tokens of its answers.", AtLeast = 1, AtMost = 1_048_576, IsRequired = true)]
    public int MaxNewTokens { get; init; }
}
