using Microsoft.AspNetCore.Http;

namespace SelfJudge.Hosting;

/// <summary>A score for one answer, or a preference between two answers to the same messages.</summary>
internal sealed record FeedbackRequest
{
    /// <summary>The id of the answer that gets the score.</summary>
    public string? Id { get; init; }

    /// <summary>Which of its choices; the default is 0.</summary>
    public int? Index { get; init; }

    /// <summary>Higher is better.</summary>
    public double? Score { get; init; }

    public AnswerName? Chosen { get; init; }

    public AnswerName? Rejected { get; init; }
}

/// <summary>The feedback is on disk.</summary>
internal sealed record FeedbackResponse(string Object);

/// <summary><c>/v1/feedback</c>: what the users of a served model think of its answers.</summary>
internal static class FeedbackRoutes
{
    public static void Map(ApiRoutes routes) => routes.Post<FeedbackRequest, FeedbackResponse>("/v1/feedback", "feedback",
        "Store a score or a preference for kept answers.", Take);

    private static Task Take(ApiCall call, FeedbackRequest request)
    {
        var kept = call.Kept ?? throw new ApiException(StatusCodes.Status404NotFound,
            "this server keeps no answers: start it with 'selfjudge serve --keep DIR'");
        if (request is { Id: { } id, Score: { } score, Chosen: null, Rejected: null } && double.IsFinite(score))
            kept.Score(new AnswerName(id, request.Index ?? 0), score);
        else if (request is { Id: null, Index: null, Score: null, Chosen: { } chosen, Rejected: { } rejected })
            kept.Prefer(chosen, rejected);
        else
            throw new ApiException(StatusCodes.Status400BadRequest, "give either id and score, or chosen and rejected");
        return call.Answer(new FeedbackResponse("feedback"));
    }
}
