using System.Text.RegularExpressions;
using SelfJudge.Answering;
using SelfJudge.Answering.Replies;
using SelfJudge.Client;
using SelfJudge.CommandLine;
using SelfJudge.Hosting;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Judging;

var root = Commands.Root();
using var profile = root.Subcommands.FirstOrDefault(verb => verb.Name == args.FirstOrDefault()) is { } command
    ? new StartupProfile($"{command.Name}-{command.Subcommands.FirstOrDefault(sub => sub.Name == args.ElementAtOrDefault(1))?.Name}")
    : null;
if (args is ["silo", .. var ofSilo])
    return await SiloCommand.Run(root, ["silo"], ofSilo);
SafeConsole.Use();
using var notes = new ConsoleNotes();
return await CommandLineProgram.Run(root, args, e => e switch
{
    UserError or ChatEndpointException or GraderException or RecipeException or DataException or IOException
        or InvalidDataException or UnauthorizedAccessException or ReplyChangedException or DeviceFailedException => e.Message,
    OrleansException or TimeoutException and not RegexMatchTimeoutException =>
        $"the cluster no longer answers: {e.Message.Replace(" See InnerException", "", StringComparison.Ordinal)}",
    _ => null,
});
