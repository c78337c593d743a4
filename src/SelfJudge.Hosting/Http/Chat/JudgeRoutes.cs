using SelfJudge.Answering.Answers;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Templates;
using SelfJudge.Preferences.Tournaments;

namespace SelfJudge.Hosting;

/// <summary>Responses to one prompt, for a model to judge.</summary>
internal sealed record JudgingRequest
{
    public required string Model { get; init; }

    /// <summary>The user's message. Give either this or messages.</summary>
    public string? Prompt { get; init; }

    /// <summary>The dialogue, ending with the user's message.</summary>
    public IReadOnlyList<RequestMessage?>? Messages { get; init; }

    /// <summary>Two for a verdict, and up to 256 for a tournament.</summary>
    public required IReadOnlyList<string> Responses { get; init; }

    /// <summary>Shuffles the order of entry into a tournament.</summary>
    public long Seed { get; init; }

    public List<Turn> Turns() => Prompt is not null && Messages is null ? [new Turn(Role.User, Prompt)]
        : Prompt is null && RequestMessage.TurnsOf(Messages ?? []) is [.., { Role: Role.User }] turns ? turns
        : throw ApiException.Invalid("messages", "give either a prompt, or messages that end with the user's");

    public IReadOnlyList<string> Texts(int most) => Responses.Count >= 2 && Responses.Count <= most && Responses.All(r => r is not null)
        ? Responses : throw ApiException.Invalid("responses", most == 2 ? "give two texts" : $"give 2 to {most} texts");
}

/// <summary>A verdict on two responses, from both orders of presentation.</summary>
/// <param name="Winner">The index of the better response; null for a tie.</param>
/// <param name="Probability">How probable the judge finds it that the first response is better.</param>
/// <param name="OrdersAgree">Whether either order alone gives this verdict.</param>
/// <param name="Judgments">The probabilities of the judge tokens, for each template.</param>
internal sealed record VerdictResult(int? Winner, double Probability, bool OrdersAgree, IReadOnlyList<TemplateJudgment> Judgments);

/// <summary>A knock-out tournament. Its numbers are indices of responses.</summary>
/// <param name="Seeding">The order of entry.</param>
internal sealed record TournamentResult(int Winner, IReadOnlyList<string> Responses, IReadOnlyList<int> Seeding,
    IReadOnlyList<MatchResult> Matches)
{
    public static TournamentResult Of(IReadOnlyList<string> responses, Bracket bracket) =>
        new(bracket.Champion, responses, bracket.Seeding, [.. bracket.Matches.Select(MatchResult.Of)]);
}

/// <summary><c>/v1/judge</c> and <c>/v1/tournament</c>: a model judges texts that the client gives.</summary>
internal static class JudgeRoutes
{
    public static void Map(ApiRoutes routes)
    {
        routes.Post<JudgingRequest, VerdictResult>("/v1/judge", "judge", "Judge two responses, in both orders.", async (call, request) =>
        {
            var (model, texts) = (call.Find(request.Model).Client, request.Texts(2));
            var verdict = (await model.Judge(request.Turns(), texts[0], texts[1], call.Cancellation)).Verdict!;
            await call.Answer(new VerdictResult(verdict.Winner == 0 ? null : verdict.Winner - 1, verdict.WinProbability,
                verdict.OrdersAgree, verdict.Judgments));
        });
        routes.Post<JudgingRequest, TournamentResult>("/v1/tournament", "tournament", "Choose the best of some responses.",
            async (call, request) => await call.Answer(TournamentResult.Of(request.Responses, await call.Find(request.Model).Client.Play(
                request.Turns(), request.Texts(ServeOptions.MostSamples), (ulong)request.Seed, null, null, call.Cancellation))));
    }
}
