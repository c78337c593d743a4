namespace SelfJudge.Runs.Reporting;

/// <summary>The report as a whole document.</summary>
public sealed partial class ReportFile;

/// <summary>The body of a finished run's report, below its title.</summary>
public sealed partial class RunReport;

/// <summary>A finished run's outcome, in a sentence and a few figures.</summary>
public sealed partial class RunConclusion;

/// <summary>A run's stages in a row, each with its progress.</summary>
public sealed partial class StageStepper;

/// <summary>A table that scrolls horizontally, also by keyboard, if it is wider than the screen.</summary>
public sealed partial class ScrollingTable;

/// <summary>Win rates of the policies.</summary>
public sealed partial class PoliciesSection;

/// <summary>How well each model judges.</summary>
public sealed partial class JudgesSection;

/// <summary>The curves of training.</summary>
public sealed partial class LearningSection;

/// <summary>The metrics that show whether a run is healthy.</summary>
public sealed partial class HealthSection;

/// <summary>The gain from self-rejection tournaments.</summary>
public sealed partial class SelfRejectionSection;

/// <summary>Some triplets, and the answers of the policies side by side.</summary>
public sealed partial class AnswersSection;

/// <summary>The answers that a person should check.</summary>
public sealed partial class DoubtsSection;

/// <summary>The stored prompts, each collapsed.</summary>
public sealed partial class StoredPromptsSection;

/// <summary>A prompt, its bracket as far as it is played, and its samples.</summary>
public sealed partial class PlayedPrompt;

/// <summary>What each stage cost, and which hosts made it.</summary>
public sealed partial class StagesSection;

/// <summary>The class that Razor generates for the components' shared imports.</summary>
public partial class _Imports;
