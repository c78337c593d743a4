using System.CommandLine;
using System.CommandLine.Invocation;
using SelfJudge.CommandLine;

namespace SelfJudge.Client.Reference;

internal sealed record CommandGroup(string Title, IReadOnlyList<Command> Commands);

/// <summary>The console's help, made for 80 columns: its commands in groups, or one command with an example and its options.</summary>
internal sealed class GroupedHelp(IReadOnlyList<CommandGroup> groups) : SynchronousCommandLineAction
{
    public override bool ClearsParseErrors => true;

    public override int Invoke(ParseResult parseResult)
    {
        var output = parseResult.InvocationConfiguration.Output;
        if (parseResult.CommandResult.Command is not RootCommand root)
        {
            Describe(output, parseResult.CommandResult.Command, parseResult.RootCommandResult.Command.Name);
            return 0;
        }

        output.WriteLine($"{root.Description}\n\nUsage:\n  {root.Name} [command] [options]");
        foreach (var group in groups)
        {
            output.WriteLine($"\n{group.Title}:");
            foreach (var command in group.Commands)
                List(output, command);
        }
        output.WriteLine("\nOptions:");
        foreach (var option in root.Options)
            HelpText.Write(output, option.Name, option.Description!);
        output.WriteLine($"\n'{root.Name} COMMAND --help' shows a command's options.");
        return 0;
    }

    private static void Describe(TextWriter output, Command command, string program)
    {
        HelpText.Describe(output, command);
        output.WriteLine($"\nUsage:\n  {program} {ConsoleReference.UsageOf(command)}{(command.Subcommands.Count > 0 ? " [command]" : "")}");
        output.WriteLine($"\nExample:\n  {program} {Examples.Of(ConsoleReference.PathOf(command))}");
        if (command.Subcommands.Count > 0)
            output.WriteLine("\nCommands:");
        foreach (var inner in command.Subcommands.Where(inner => !inner.Hidden))
            List(output, inner);
        foreach (var group in OptionGroups.Of(command))
            HelpText.List(output, group);
    }

    private static void List(TextWriter output, Command command) =>
        HelpText.Write(output, command.Name, command.Description!.Split(". ")[0].TrimEnd('.') + ".");
}
