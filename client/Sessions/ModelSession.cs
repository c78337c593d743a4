using SelfJudge.Abstractions;
using SelfJudge.Answering;
using SelfJudge.Answering.Models;
using SelfJudge.Answering.Replies;
using SelfJudge.CommandLine;
using SelfJudge.Hosting.Sessions;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Client.Sessions;

/// <summary>A model that one host of this process or of a cluster has loaded for a command.</summary>
internal sealed class ModelSession : IAsyncDisposable
{
    private readonly Session _session;

    private ModelSession(Session session, SubmittedModel model) =>
        (_session, Client) = (session, new ModelClient(session.Grains, model, isOneEnough: true));

    public ModelClient Client { get; }

    /// <summary>What changes the draws of its answers; null if nothing does.</summary>
    public ReplySteering? Steering { get; set; }

    /// <param name="cluster">Null starts a silo in this process.</param>
    public static async Task<ModelSession> Open(SubmittedModel model, ClusterAddress? cluster, DeviceChoice device, bool verbose)
    {
        var loaded = new ModelSession(await Session.Open(cluster, device, verbose), model);
        try
        {
            await loaded.Client.Open();
            return loaded;
        }
        catch
        {
            await loaded.DisposeAsync();
            throw;
        }
    }

    /// <summary>Has it answer, and writes that out as it comes, with the end of a line. Returns what follows its thoughts.</summary>
    /// <exception cref="ReplyChangedException">Another host took over and answers differently, and a program reads the output.</exception>
    public async Task<string> Answer(IReadOnlyList<Turn> turns, ulong seed, SamplingOptions sampling, CancellationToken cancellation)
    {
        var answer = "";
        try
        {
            var request = Client.Request(new ReplyPrompt(turns), 1, seed, sampling) with { CutsPrompt = true, Steering = Steering };
            await foreach (var piece in Client.Stream(request, cancellation))
            {
                await Terminal.Data.WriteAsync(piece.Text);
                answer = piece.End?.Answer ?? answer + piece.Text;
                if (piece.End?.Answer == "")
                    Notes.Say("\n(the model never left its thoughts: raise --max-new-tokens, or use --thinking off)");
            }
        }
        // A person sees both answers, and a program would take them for one.
        catch (ReplyChangedException) when (!Console.IsOutputRedirected)
        {
            await Console.Error.WriteLineAsync("\n(the model host died, and its replacement gives a different answer)");
            return await Answer(turns, seed, sampling, cancellation);
        }
        await Terminal.Data.WriteLineAsync();
        return answer;
    }

    public async ValueTask DisposeAsync()
    {
        Client.Dispose();
        await _session.DisposeAsync();
    }
}
