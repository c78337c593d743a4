using SelfJudge.Preferences.Settings;

namespace SelfJudge.Preferences.Methods;

/// <summary>The kind of data that a step consumes.</summary>
public enum StepData
{
    /// <summary>Chosen responses, and pairs to be judged in both orders.</summary>
    Examples,

    /// <summary>Static preference pairs.</summary>
    Pairs,

    /// <summary>Prompts, which a policy answers.</summary>
    Prompts,
}

/// <summary>The model that generates a step's samples.</summary>
public enum SampleSource
{
    None,

    /// <summary>The model that the stage started from.</summary>
    InitialPolicy,

    /// <summary>The policy as it is at that step.</summary>
    Policy,
}

/// <summary>The kind of feedback that samples get before training.</summary>
public enum SampleFeedback
{
    None,

    /// <summary>Pairs are judged in a knock-out bracket.</summary>
    Bracket,

    /// <summary>Every sample is judged against one baseline sample.</summary>
    Acceptance,

    /// <summary>Each sample is rewarded separately.</summary>
    Reward,

    /// <summary>Pairs are judged, and each is rewarded by its share of wins.</summary>
    WinShare,
}

/// <summary>The loss that a step minimises.</summary>
public enum MethodLoss
{
    CrossEntropy,

    /// <summary>A loss over preference pairs (<see cref="Losses.PreferenceLoss"/>).</summary>
    Preference,

    BradleyTerry,

    /// <summary>The clipped surrogate and the value loss.</summary>
    Ppo,

    /// <summary>The clipped surrogate with group-relative advantages, plus a KL penalty.</summary>
    Grpo,
}

/// <summary>The extra head that a model has besides its language-model head.</summary>
public enum MethodHead
{
    None,

    /// <summary>It scores whole responses.</summary>
    Reward,

    /// <summary>It predicts the return at every token, in training only.</summary>
    Value,
}

/// <summary>Describes a training method. Other code reads these properties instead of distinguishing methods itself.</summary>
public sealed record MethodSpec
{
    public required StageMethod Method { get; init; }

    /// <summary>What it does, in a sentence.</summary>
    public required string Description { get; init; }

    public required StepData Data { get; init; }

    public required MethodLoss Loss { get; init; }

    public SampleSource Samples { get; init; } = SampleSource.None;

    public SampleFeedback Feedback { get; init; } = SampleFeedback.None;

    public MethodHead Head { get; init; } = MethodHead.None;

    /// <summary>The method-specific stage keys that this method accepts. Nested keys are written as <c>group.key</c>.</summary>
    public required IReadOnlyList<string> Keys { get; init; }

    /// <summary>Whether it teaches the model to judge.</summary>
    public bool TeachesJudging { get; init; }

    /// <summary>Whether the resulting model is measured on held-out pairs, as a judge or, if it is one, as a reward model.</summary>
    public bool IsMeasured { get; init; } = true;

    /// <summary>The number of sampling steps in a stage. They come first.</summary>
    public Func<StageRecipe, int> SamplingSteps { get; init; } = stage => stage.Steps;

    /// <summary>The total number of optimizer updates in a stage.</summary>
    public Func<StageRecipe, double> Updates { get; init; } = stage => stage.Steps;

    /// <summary>The maximum number of pairs from one prompt's samples.</summary>
    public Func<StageRecipe, int> PairsOfPrompt { get; init; } = _ => 0;

    /// <summary>The maximum number of pairs per prompt that are judged in addition to the bracket's matches.</summary>
    public Func<StageRecipe, int> FurtherPairsOfPrompt { get; init; } = _ => 0;

    /// <summary>The maximum number of comparisons per prompt, between samples or against a blank response.</summary>
    public int ComparisonsOfPrompt(StageRecipe stage) => IsRewarded ? stage.Samples : stage.Samples - 1 + FurtherPairsOfPrompt(stage);

    /// <summary>The minimum number of steps in which a stage goes through all of its phases.</summary>
    public Func<StageRecipe, int> FewestSteps { get; init; } = _ => 2;

    /// <summary>The method's extra validation rules for a stage, each with its key and error message.</summary>
    public Func<StageRecipe, IEnumerable<(bool Holds, string Key, string Otherwise)>> Checks { get; init; } = _ => [];

    /// <summary>The method's name in recipes, reports and error messages.</summary>
    public string Name => SettingNames.Of(Method);

    /// <summary>Whether its stages first gather samples, and learn from them in later steps that sample nothing.</summary>
    public bool Gathers { get; init; }

    /// <summary>Whether its steps begin with samples of prompts.</summary>
    public bool IsRollout => Data == StepData.Prompts;

    /// <summary>Whether its samples come from the current policy.</summary>
    public bool IsOnPolicy => Samples == SampleSource.Policy;

    /// <summary>Whether samples are rewarded one by one instead of judged in pairs.</summary>
    public bool IsRewarded => Feedback == SampleFeedback.Reward;

    /// <summary>Whether each sample has a reward in the end.</summary>
    public bool LeavesRewards => Feedback is SampleFeedback.Reward or SampleFeedback.WinShare;

    /// <summary>Whether its model answers prompts: all but reward models do.</summary>
    public bool IsPolicy => Head != MethodHead.Reward;

    /// <summary>Whether its steps make or take preference pairs for a policy.</summary>
    public bool LearnsPreferences => Loss == MethodLoss.Preference;

    /// <summary>Whether it learns given answers, and nothing else.</summary>
    internal bool OnlyImitates => this is { Data: StepData.Examples, TeachesJudging: false };
}
