using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Templates;
using SelfJudge.Preferences.Tournaments;

namespace SelfJudge.Abstractions;

// Turns, sampling options, cohorts, verdicts, brackets and counts of triplets are plain types that know no Orleans. These are the
// forms in which they travel.

/// <summary>The serialized form of a dialogue turn.</summary>
[GenerateSerializer, Immutable, Alias("sj.Turn")]
public record struct TurnSurrogate([property: Id(0)] Role Role, [property: Id(1)] string Content)
{
    [Id(2)]
    public string? Row { get; set; }

    [Id(3)]
    public string? ToolJson { get; set; }

    [Id(4)]
    public string? VariablesJson { get; set; }
}

/// <summary>Converts a <see cref="Turn"/> to its serialized form and back.</summary>
[RegisterConverter]
public sealed class TurnConverter : IConverter<Turn, TurnSurrogate>
{
    public Turn ConvertFromSurrogate(in TurnSurrogate surrogate) =>
        new(surrogate.Role, surrogate.Content)
        {
            Row = surrogate.Row,
            ToolJson = surrogate.ToolJson,
            VariablesJson = surrogate.VariablesJson,
        };

    public TurnSurrogate ConvertToSurrogate(in Turn value) =>
        new(value.Role, value.Content) { Row = value.Row, ToolJson = value.ToolJson, VariablesJson = value.VariablesJson };
}

/// <summary>The serialized form of a cohort.</summary>
[GenerateSerializer, Immutable, Alias("sj.BatchMembership")]
public record struct CohortSurrogate([property: Id(0)] string Key, [property: Id(1)] int Size, [property: Id(2)] int Ordinal);

/// <summary>Converts a <see cref="Cohort"/> to its serialized form and back.</summary>
[RegisterConverter]
public sealed class CohortConverter : IConverter<Cohort, CohortSurrogate>
{
    public Cohort ConvertFromSurrogate(in CohortSurrogate surrogate) => new(surrogate.Key, surrogate.Size, surrogate.Ordinal);

    public CohortSurrogate ConvertToSurrogate(in Cohort value) => new(value.Key, value.Size, value.Ordinal);
}

/// <summary>The serialized form of sampling options.</summary>
[GenerateSerializer, Immutable, Alias("sj.SamplingOptions")]
public record struct SamplingOptionsSurrogate(
    [property: Id(0)] double Temperature, [property: Id(1)] double TopP, [property: Id(2)] int TopK,
        [property: Id(3)] int MaxNewTokens)
{
    [Id(4)]
    public bool GreedyFirst { get; set; }
}

/// <summary>Converts <see cref="SamplingOptions"/> to the serialized form and back.</summary>
[RegisterConverter]
public sealed class SamplingOptionsConverter : IConverter<SamplingOptions, SamplingOptionsSurrogate>
{
    public SamplingOptions ConvertFromSurrogate(in SamplingOptionsSurrogate surrogate) =>
        new(surrogate.Temperature, surrogate.TopP, surrogate.TopK, surrogate.MaxNewTokens)
        { GreedyFirst = surrogate.GreedyFirst };

    public SamplingOptionsSurrogate ConvertToSurrogate(in SamplingOptions value) =>
        new(value.Temperature, value.TopP, value.TopK, value.MaxNewTokens) { GreedyFirst = value.GreedyFirst };
}

/// <summary>The serialized form of the probabilities of both judge tokens, each in [0, 1].</summary>
[GenerateSerializer, Alias("sj.JudgeProbabilities")]
public record struct JudgeProbabilitiesSurrogate([property: Id(0)] double A, [property: Id(1)] double B);

/// <summary>Converts <see cref="JudgeProbabilities"/> to the serialized form and back.</summary>
[RegisterConverter]
public sealed class JudgeProbabilitiesConverter : IConverter<JudgeProbabilities, JudgeProbabilitiesSurrogate>
{
    public JudgeProbabilities ConvertFromSurrogate(in JudgeProbabilitiesSurrogate surrogate) => new(surrogate.A, surrogate.B);

    public JudgeProbabilitiesSurrogate ConvertToSurrogate(in JudgeProbabilities value) => new(value.A, value.B);
}

/// <summary>The serialized form of a template's judgment: the principle (null for an overall template) and both orders.</summary>
[GenerateSerializer, Alias("sj.TemplateJudgment")]
public record struct TemplateJudgmentSurrogate([property: Id(0)] string? Principle, [property: Id(1)] JudgeProbabilities Forward,
    [property: Id(2)] JudgeProbabilities Swapped)
{
    [Id(3)]
    public double? GradeFirst { get; set; }

    [Id(4)]
    public double? GradeSecond { get; set; }

    [Id(5)]
    public string? RemarkFirst { get; set; }

    [Id(6)]
    public string? RemarkSecond { get; set; }
}

/// <summary>Converts a <see cref="TemplateJudgment"/> to its serialized form and back.</summary>
[RegisterConverter]
public sealed class TemplateJudgmentConverter : IConverter<TemplateJudgment, TemplateJudgmentSurrogate>
{
    public TemplateJudgment ConvertFromSurrogate(in TemplateJudgmentSurrogate surrogate) =>
        new(surrogate.Principle, surrogate.Forward, surrogate.Swapped)
        {
            GradeFirst = surrogate.GradeFirst,
            GradeSecond = surrogate.GradeSecond,
            RemarkFirst = surrogate.RemarkFirst,
            RemarkSecond = surrogate.RemarkSecond,
        };

    public TemplateJudgmentSurrogate ConvertToSurrogate(in TemplateJudgment value) =>
        new(value.Principle, value.Forward, value.Swapped)
        {
            GradeFirst = value.GradeFirst,
            GradeSecond = value.GradeSecond,
            RemarkFirst = value.RemarkFirst,
            RemarkSecond = value.RemarkSecond,
        };
}

/// <summary>The serialized form of a verdict. It includes the outcome, because an oracle's verdict has no judgments.</summary>
[GenerateSerializer, Alias("sj.Verdict")]
public record struct VerdictSurrogate([property: Id(0)] List<TemplateJudgment> Judgments, [property: Id(1)] int Winner,
    [property: Id(2)] int VotesFirst, [property: Id(3)] int VotesSecond, [property: Id(4)] double ScoreFirst,
    [property: Id(5)] double ScoreSecond,
    [property: Id(6)] double Prior)
{
    [Id(7)]
    public double? LogProbFirst { get; set; }

    [Id(8)]
    public double? LogProbSecond { get; set; }
}

/// <summary>Converts a <see cref="Verdict"/> to its serialized form and back.</summary>
[RegisterConverter]
public sealed class VerdictConverter : IConverter<Verdict, VerdictSurrogate>
{
    public Verdict ConvertFromSurrogate(in VerdictSurrogate surrogate) =>
        new(surrogate.Winner, surrogate.VotesFirst, surrogate.VotesSecond, surrogate.ScoreFirst, surrogate.ScoreSecond, surrogate.Judgments)
        {
            Prior = surrogate.Prior,
            LogProbFirst = surrogate.LogProbFirst,
            LogProbSecond = surrogate.LogProbSecond,
        };

    public VerdictSurrogate ConvertToSurrogate(in Verdict value) =>
        new([.. value.Judgments], value.Winner, value.VotesFirst, value.VotesSecond, value.ScoreFirst, value.ScoreSecond,
        value.Prior)
        { LogProbFirst = value.LogProbFirst, LogProbSecond = value.LogProbSecond };
}

/// <summary>The serialized form of a match: its zero-based round, its two completions and winner by index, and the verdict.</summary>
[GenerateSerializer, Alias("sj.Match")]
public record struct MatchSurrogate([property: Id(0)] int Round, [property: Id(1)] int First, [property: Id(2)] int Second,
    [property: Id(3)] int Winner, [property: Id(4)] Verdict Verdict);

/// <summary>Converts a <see cref="Match"/> to its serialized form and back.</summary>
[RegisterConverter]
public sealed class MatchConverter : IConverter<Match, MatchSurrogate>
{
    public Match ConvertFromSurrogate(in MatchSurrogate surrogate) =>
        new(surrogate.Round, surrogate.First, surrogate.Second, surrogate.Winner, surrogate.Verdict);

    public MatchSurrogate ConvertToSurrogate(in Match value) => new(value.Round, value.First, value.Second, value.Winner, value.Verdict);
}

/// <summary>The serialized form of a bracket, with the matches played so far.</summary>
[GenerateSerializer, Alias("sj.Bracket")]
public record struct BracketSurrogate([property: Id(0)] int[] Seeding, [property: Id(1)] int[] Standing,
    [property: Id(2)] List<Match> Matches, [property: Id(3)] int Round,
    [property: Id(4)] List<Match> Further, [property: Id(5)] ulong Seed);

/// <summary>Converts a <see cref="Bracket"/> to its serialized form and back.</summary>
[RegisterConverter]
public sealed class BracketConverter : IConverter<Bracket, BracketSurrogate>
{
    public Bracket ConvertFromSurrogate(in BracketSurrogate surrogate) =>
        new(surrogate.Seeding, surrogate.Standing, surrogate.Matches, surrogate.Round)
        {
            Further = surrogate.Further,
            Seed = surrogate.Seed,
        };

    public BracketSurrogate ConvertToSurrogate(in Bracket value) =>
        new([.. value.Seeding], [.. value.Standing], [.. value.Matches], value.Round,
        [.. value.Further], value.Seed);
}

/// <summary>The serialized form of triplet counts.</summary>
[GenerateSerializer, Immutable, Alias("sj.TripletCounts")]
public record struct TripletCountsSurrogate([property: Id(0)] long Made, [property: Id(1)] long Trained,
    [property: Id(2)] long StaleRefused, [property: Id(3)] long IdenticalSkipped, [property: Id(4)] long DuplicatesDropped,
    [property: Id(5)] long InconsistentSkipped);

/// <summary>Converts <see cref="TripletCounts"/> to the serialized form and back.</summary>
[RegisterConverter]
public sealed class TripletCountsConverter : IConverter<TripletCounts, TripletCountsSurrogate>
{
    public TripletCounts ConvertFromSurrogate(in TripletCountsSurrogate surrogate) => new(surrogate.Made, surrogate.Trained,
        surrogate.StaleRefused, surrogate.IdenticalSkipped, surrogate.DuplicatesDropped, surrogate.InconsistentSkipped);

    public TripletCountsSurrogate ConvertToSurrogate(in TripletCounts value) => new(value.Made, value.Trained, value.StaleRefused,
        value.IdenticalSkipped, value.DuplicatesDropped, value.InconsistentSkipped);
}
