namespace SelfJudge.Preferences.Evaluation;

/// <summary>An answer that a person should look at.</summary>
/// <param name="Input">The record that the model saw.</param>
/// <param name="Doubt">From 0 to 100. It orders rows, and is no probability.</param>
/// <param name="Check">What to look at.</param>
/// <param name="Columns">The record's cells that seem missing or wrong in the answer.</param>
public sealed record DoubtfulRow(string Input, string Answer, int Doubt, string Check, IReadOnlyList<string> Columns);
