using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Settings;
using SelfJudge.Preferences.Templates;
using SelfJudge.Preferences.Tournaments;

namespace SelfJudge.Abstractions;

/// <summary>Two responses to be compared.</summary>
[GenerateSerializer, Immutable, Alias("sj.ResponsePair")]
public sealed record ResponsePair([property: Id(0)] string First, [property: Id(1)] string Second);

/// <summary>Asks a judge replica for verdicts on pairs of responses to one prompt, each in both orders by every template.</summary>
/// <param name="Model">The id of the judge on the model host.</param>
/// <param name="Templates">Judge templates by name.</param>
[GenerateSerializer, Immutable, Alias("sj.JudgeRequest")]
public sealed record JudgeRequest(
    [property: Id(0)] string Model,
    [property: Id(1)] IReadOnlyList<Turn> Turns,
    [property: Id(2)] IReadOnlyList<ResponsePair> Pairs,
    [property: Id(3)] IReadOnlyList<string> Templates,
    [property: Id(4)] Cohort? Cohort);

/// <summary>Asks a judge replica for the rewards of responses to one prompt.</summary>
/// <param name="Model">The id of a reward model on the model host.</param>
/// <param name="PromptIds">The prompt as the policy saw it.</param>
/// <param name="Tokenizer">The fingerprint of the policy's tokenizer. A reward model with the same tokenizer reads the sampled ids; any
/// other reads the texts.</param>
[GenerateSerializer, Immutable, Alias("sj.RewardRequest")]
public sealed record RewardRequest(
    [property: Id(0)] string Model,
    [property: Id(1)] IReadOnlyList<Turn> Turns,
    [property: Id(2)] IReadOnlyList<RewardCandidate> Responses,
    [property: Id(3)] Cohort? Cohort,
    [property: Id(4)] int[] PromptIds,
    [property: Id(5)] string? Tokenizer);

/// <summary>A response to be rewarded.</summary>
/// <param name="IsComplete">Whether the policy ended the response. If so, the reward is read at the end token, else at the last.</param>
/// <param name="Ids">The tokens that were sampled.</param>
[GenerateSerializer, Immutable, Alias("sj.RewardCandidate")]
public sealed record RewardCandidate([property: Id(0)] string Text, [property: Id(1)] bool IsComplete, [property: Id(2)] int[] Ids);

/// <summary>Asks a tournament for its champion.</summary>
[GenerateSerializer, Immutable, Alias("sj.TournamentRequest")]
public sealed record TournamentRequest
{
    [Id(0)]
    public required string JudgeHost { get; init; }

    [Id(1)]
    public required string JudgeModel { get; init; }

    [Id(2)]
    public required IReadOnlyList<Turn> Turns { get; init; }

    /// <summary>The completions' texts, by index.</summary>
    [Id(3)]
    public required IReadOnlyList<string> Responses { get; init; }

    [Id(4)]
    public required IReadOnlyList<string> Templates { get; init; }

    /// <summary>The seed that shuffles the order in which responses enter the bracket.</summary>
    [Id(5)]
    public required ulong Seed { get; init; }

    /// <summary>If set, each round of all tournaments in the cohort forms one device batch.</summary>
    [Id(12)] // 6, 7 and 8 were its key, its size and the place in it
    public required Cohort? Cohort { get; init; }

    /// <summary>Whether the grain stays active afterwards, because another request will follow soon.</summary>
    [Id(9)]
    public bool IsOneOfMany { get; init; }

    /// <summary>Selects the triplets. Pairs that it needs and that met in no round are judged after the last round.</summary>
    [Id(10)]
    public TripletPattern Pattern { get; init; } = TripletPattern.Final;

    /// <summary>The likelihood prior added to the judge's log-odds of each response, in nats; null if the judge decides alone.</summary>
    [Id(11)]
    public IReadOnlyList<double>? Priors { get; init; }

    /// <summary>The revision of the tournament rules (<see cref="Revisions"/>).</summary>
    [Id(13)]
    public int Revision { get; init; } = Revisions.Latest;

    /// <summary>The responses as they were sampled, if the judge is the reference and is to report their log-probabilities.</summary>
    [Id(14)]
    public IReadOnlyList<ResponseIds>? Sampled { get; init; }

    /// <summary>The indices of the responses that never finished thinking, and so lose to any other.</summary>
    [Id(15)]
    public IReadOnlyList<int>? Unanswered { get; init; }

    /// <summary>As <see cref="Scoring.Weights"/>.</summary>
    [Id(16)]
    internal IJudgeWeights? Weights { get; init; }
}

/// <summary>How the completions' likelihood counts in their matches (<see cref="MatchPrior"/>).</summary>
/// <param name="Model">The id, on the policy's host, of the model that gives the likelihood; null uses the policy's log-probabilities from
/// sampling.</param>
[GenerateSerializer, Immutable, Alias("sj.PriorRequest")]
public sealed record PriorRequest([property: Id(0)] double Weight, [property: Id(1)] PriorUnit Per, [property: Id(2)] string? Model)
{
    /// <summary>Creates the request for a prior; null if the prior is not used.</summary>
    /// <param name="reference">The id of the reference.</param>
    public static PriorRequest? Of(MatchPrior prior, string? reference) => !prior.IsUsed ? null
        : new PriorRequest(prior.Weight, prior.Per, prior.Of == PriorModel.Policy ? null : reference
            ?? throw new ArgumentException("a prior of the reference needs one", nameof(reference)));

    /// <summary>Computes the prior that is added to each sample's log-odds, in nats.</summary>
    /// <param name="samples">The samples, each with the policy's log-probability from sampling.</param>
    /// <param name="score">Asks a policy replica; called only if the prior is another model's.</param>
    public async Task<IReadOnlyList<double>> Weigh(IReadOnlyList<(ResponseIds Ids, double LogProb)> samples,
        Func<LogProbsRequest, Task<LogProbsResponse>> score)
    {
        var logProbs = samples.Select(s => s.LogProb);
        if (Model is not null)
        {
            var request = new LogProbsRequest(Model, [.. samples.Select(s => new GivenResponse([], "", s.Ids))], Verbatim: true);
            logProbs = (await score(request)).Responses.Select(r => r.LogProb);
        }
        return [.. logProbs.Zip(samples, (logProb, s) => MatchPrior.Weigh(Weight, Per, logProb, s.Ids.Response.Length))];
    }
}
