using System.CommandLine;
using SelfJudge.Answering;
using SelfJudge.Client.SharedOptions;
using SelfJudge.Client.Train;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Client.Answer;

/// <summary>One answer to one prompt, written out as it comes.</summary>
internal static class GenerateCommand
{
    public static Command Create()
    {
        var prompt = new OptionOrArgument("prompt", "The user's message.");
        var (model, sampling) = (new ModelOptions(), new SamplingChoices());
        var command = new Command("generate", "Answer one prompt.") { prompt.Argument, prompt.Option };
        model.AddTo(command);
        sampling.AddTo(command);
        var steering = new SteeringOptions();
        steering.AddTo(command);
        command.SetAction(async (parse, cancellation) =>
        {
            Turn[] turns = [new(Role.User, prompt.Of(parse))];
            var resolved = steering.Configured(parse, model.Resolve(parse));
            var settings = sampling.Resolve(parse, resolved.Sampling);
            if (resolved.CutPrompts([turns], settings.MaxNewTokens).Count > 0)
                await Console.Error.WriteLineAsync("warning: the prompt is too long for the model and loses its beginning");
            var steered = steering.Resolve(parse, resolved);
            await using var loaded = await model.Open(parse, resolved);
            loaded.Steering = steered;
            try
            {
                await loaded.Answer(turns, parse.GetValue(sampling.Seed), settings, cancellation);
                return RunExecutor.Succeeded;
            }
            catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
            {
                Console.WriteLine();
                return RunExecutor.Cancelled;
            }
            catch (ArgumentException e)
            {
                throw new UserError(e.Message);
            }
        });
        return command;
    }
}
