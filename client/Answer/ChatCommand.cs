using System.CommandLine;
using SelfJudge.Client.Sessions;
using SelfJudge.Client.SharedOptions;
using SelfJudge.Client.Train;
using SelfJudge.Modeling.Tokenizers;
using SelfJudge.Preferences.Randomness;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Client.Answer;

/// <summary>A dialogue on the terminal: each line of input is a user's turn, and all that was said before is the model's context.</summary>
internal static class ChatCommand
{
    public static Command Create()
    {
        var (model, sampling) = (new ModelOptions(), new SamplingChoices());
        var command = new Command("chat", "Chat with a model. An empty line or the end of input ends the chat.");
        model.AddTo(command);
        sampling.AddTo(command);
        var steering = new SteeringOptions();
        steering.AddTo(command);
        command.SetAction(async (parse, cancellation) =>
        {
            var resolved = steering.Configured(parse, model.Resolve(parse));
            var settings = sampling.Resolve(parse, resolved.Sampling);
            var encoder = resolved.Encoder();
            var steered = steering.Resolve(parse, resolved);
            await using var loaded = await model.Open(parse, resolved);
            loaded.Steering = steered;
            var turns = new List<Turn>();
            try
            {
                for (var turn = 0; ; turn++)
                {
                    // The prompt sign is for a person; a pipe gets the answers alone.
                    if (!Console.IsInputRedirected)
                        Console.Write("> ");
                    // Nothing but a line ends the reading of one: who is to stop leaves it to itself.
                    if (await Task.Run(Console.In.ReadLine, CancellationToken.None).WaitAsync(cancellation) is not { Length: > 0 } said)
                        return RunExecutor.Succeeded;
                    turns.Add(new Turn(Role.User, said));
                    turns.Add(new Turn(Role.Assistant, await Answer(loaded, encoder, turns,
                        Seeds.Derive(parse.GetValue(sampling.Seed), turn), settings, cancellation)));
                    // Some templates refuse an empty answer.
                    if (turns[^1].Content == "")
                        turns.RemoveRange(turns.Count - 2, 2);
                }
            }
            catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
            {
                Console.WriteLine();
                return RunExecutor.Cancelled;
            }
        });
        return command;
    }

    // A dialogue that outgrows the model loses its oldest exchanges, and says so; what is said last loses its beginning only.
    private static async Task<string> Answer(ModelSession loaded, PromptEncoder? encoder, List<Turn> turns, ulong seed,
        SamplingOptions settings, CancellationToken cancellation)
    {
        while (turns.Count > 2 && encoder is not null && encoder.IsCut(turns, settings.MaxNewTokens))
        {
            turns.RemoveRange(0, 2);
            await Console.Error.WriteLineAsync("(the dialogue is longer than the model's context: its oldest exchange is left out)");
        }
        if (encoder?.IsCut(turns, settings.MaxNewTokens) == true)
            await Console.Error.WriteLineAsync("(this prompt is too long for the model and loses its beginning)");
        return await loaded.Answer([.. turns], seed, settings, cancellation);
    }
}
