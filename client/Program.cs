using SelfJudge.Client;
using SelfJudge.CommandLine;
using SelfJudge.Hosting;

var root = Commands.Root();
using var profile = root.Subcommands.FirstOrDefault(verb => verb.Name == args.FirstOrDefault()) is { } command
    ? new StartupProfile($"{command.Name}-{command.Subcommands.FirstOrDefault(sub => sub.Name == args.ElementAtOrDefault(1))?.Name}")
    : null;
if (args is ["silo", .. var ofSilo])
    return await SiloCommand.Run(root, ["silo"], ofSilo);
SafeConsole.Use();
using var notes = new ConsoleNotes();
return await CommandLineProgram.Run(root, args, Failures.Explain);
