using SelfJudge.Abstractions;
using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Tasks;
using SelfJudge.Preferences.Templates;
using SelfJudge.Preferences.Tournaments;
using SelfJudge.Runs.Reporting;

namespace SelfJudge.Hosting;

/// <summary>What a person asks on the page <c>/play</c>.</summary>
internal sealed record PlayRequest : SamplingRequest
{
    public required string Prompt { get; init; }
}

/// <summary>An event for that page: more text of a sample, or the bracket as it stands, with its winner at the end.</summary>
internal sealed record PlayEvent(int? Sample = null, string? Text = null, string? Drawing = null, int? Round = null, int? Winner = null);

/// <summary>The events from which <c>/play</c> shows samples and their tournament as they come.</summary>
internal static class PlayRoutes
{
    public static void Map(ApiRoutes routes)
    {
        routes.Post<PlayRequest, PlayEvent>("/play", "chat", "", Play);
        routes.Get("/play/row", "", request =>
            TypicalRow.Of(routes.Models.ForBatch($"{request.Query["model"]}").Model.Card));
    }

    private static async Task Play(ApiCall call, PlayRequest request)
    {
        var model = call.Find(request.Model).Client;
        var asked = request.Asking(model, new ReplyPrompt([new Turn(Role.User, request.Prompt)]), request.Choices(1),
            request.MaxTokens ?? model.Model.Sampling.MaxNewTokens);
        var pieces = new List<ReplyPiece>();
        await foreach (var piece in model.Stream(asked, call.Cancellation))
        {
            pieces.Add(piece);
            await call.Send(new PlayEvent(piece.Sample, piece.Text));
        }
        var (samples, shown) = (ReplyPiece.Join(pieces), -1);
        var texts = samples.Select(sample => $"{sample.Sample}: {sample.Text}").ToList();
        call.Count([samples]);
        await Show((await model.Choose(asked, samples, Show, call.Cancellation)).Bracket);

        async Task Show(Bracket bracket)
        {
            if (bracket.Round == shown)
                return;
            shown = bracket.Round;
            await call.Send(new PlayEvent(Round: bracket.Round + 1, Winner: bracket.IsDecided ? bracket.Champion : null,
                Drawing: samples.Count == 1 ? "" : BracketDrawing.Draw(
                    new BracketResult(request.Model, asked.Prompt.Turns![^1].Content, texts, bracket))));
        }
    }
}
