using Microsoft.AspNetCore.Http;
using SelfJudge.Abstractions;
using SelfJudge.Answering;
using SelfJudge.Answering.Models;
using SelfJudge.Answering.Replies;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Hosting;

/// <summary>Streams a completed run's answer to the prompt in the request's body, at some strength.</summary>
internal static class TryRoute
{
    // A host keeps a copy of the adapter for every strength, so there are only a few.
    public const double Step = 0.25, Most = 2;

    // With one seed, two answers differ by the strength alone.
    private const ulong Seed = 1;

    public static async Task Answer(string run, double strength, HttpContext context, RunCatalog runs)
    {
        if (strength is not (>= 0 and <= Most) || strength % Step != 0)
            throw new UserError($"strength: write a multiple of {Step} from 0 to {Most}");
        var left = context.RequestAborted;
        using var body = new StreamReader(context.Request.Body);
        var prompt = await body.ReadToEndAsync(left);
        if (string.IsNullOrWhiteSpace(prompt))
            throw new UserError("write a prompt first");
        var model = ModelOf(await runs.Find(run), strength);
        Turn[] turns = [new(Role.User, prompt)];
        if (model.CutPrompts([turns], model.Sampling.MaxNewTokens).Count > 0)
            throw new UserError("the prompt is too long for this model: shorten it");

        var grains = runs.OpenHosts is { } open ? await open() : runs.Grains ?? throw new NoModelHostException();
        using var client = new ModelClient(grains, model, isOneEnough: true);
        await client.Open();
        var request = client.Request(new ReplyPrompt(turns), 1, Seed, model.Sampling) with { CutsPrompt = true };
        context.Response.ContentType = "text/plain; charset=utf-8";
        try
        {
            await foreach (var piece in client.Stream(request, left))
                await context.Response.WriteAsync(piece.Text, left);
        }
        catch when (context.Response.HasStarted)
        {
            // The status has been sent, and half an answer must not pass for a whole one.
            context.Abort();
            throw;
        }
    }

    private static SubmittedModel ModelOf(RunEntry run, double strength)
    {
        var model = NamedModel.Resolve(run.Folder.Path, null, null) with { Probe = null };
        return strength switch
        {
            1 => model,
            0 when !model.HasAdapter() => model with { Chain = model.Reference },
            _ => model.AtStrength(strength),
        };
    }
}
