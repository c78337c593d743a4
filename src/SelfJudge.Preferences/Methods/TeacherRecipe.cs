using SelfJudge.Preferences.Settings;

namespace SelfJudge.Preferences.Methods;

/// <summary>Which prompts a teacher is asked about.</summary>
public enum TeacherChoice { Random, Unsure }

/// <summary>A grader or a person whose verdicts are scarce. Policy and judge learn from them, and the judge grades all the rest.</summary>
public sealed record TeacherRecipe
{
    /// <summary>The teacher name that stands for a person at the label page.</summary>
    public const string Person = "me";

    [Setting("Who labels: a name from judge.graders, graders for their sum, oracle, or me for a person at the run's label page.",
        IsRequired = true)]
    public string Grader { get; init; } = "";

    [Setting("The most prompts that the teacher is asked about. They are spread evenly over the steps.", AtLeast = 1, IsRequired = true)]
    public int Labels { get; init; }

    [Setting("random: the teacher gets random prompts. unsure: every second one is the prompt whose samples the judge grades most alike.")]
    public TeacherChoice Ask { get; init; }

    [Setting("The weight of the judge's loss on labelled prompts, beside the policy's loss.", AtLeast = 0, AtMost = 1000)]
    public double JudgeWeight { get; init; } = 0.3;

    [Setting("Earlier labels that the judge learns again in each step. The default is half of the step's prompts.", AtLeast = 0,
        AtMost = 65_536)]
    public int? Replay { get; init; }

    [Setting("Learn from the labels alone and never from the judge. This is the control that shows what the judge adds.")]
    public bool Alone { get; init; }

    [Setting("For a person: make no step while a pair is unlabelled. Otherwise the run waits only while its judge is not trusted, and "
        + "before its last step.")]
    public bool Wait { get; init; }

    public bool IsPerson => Grader == Person;

    /// <summary>The number of earlier labels to replay in a step with the given number of prompts.</summary>
    public int ReplayedOf(int prompts) => Replay ?? (prompts + 1) / 2;
}
