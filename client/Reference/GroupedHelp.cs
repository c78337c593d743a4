using System.CommandLine;
using System.CommandLine.Invocation;

namespace SelfJudge.Client.Reference;

internal sealed record CommandGroup(string Title, IReadOnlyList<Command> Commands);

/// <summary>The help of the console itself: the first sentence of each command, under its group. Commands keep the usual help.</summary>
internal sealed class GroupedHelp(IReadOnlyList<CommandGroup> groups, SynchronousCommandLineAction usual) : SynchronousCommandLineAction
{
    private const int Width = 79, Indent = 16;

    public override bool ClearsParseErrors => true;

    public override int Invoke(ParseResult parseResult)
    {
        if (parseResult.CommandResult.Command is not RootCommand root)
            return usual.Invoke(parseResult);
        var output = parseResult.InvocationConfiguration.Output;
        output.WriteLine($"{root.Description}\n\nUsage:\n  {root.Name} [command] [options]");
        foreach (var group in groups)
        {
            output.WriteLine($"\n{group.Title}:");
            foreach (var command in group.Commands)
                Write(output, command.Name, command.Description!.Split(". ")[0].TrimEnd('.') + ".");
        }
        output.WriteLine("\nOptions:");
        foreach (var option in root.Options)
            Write(output, option.Name, option.Description!);
        output.WriteLine($"\n'{root.Name} COMMAND --help' shows a command's options.");
        return 0;
    }

    private static void Write(TextWriter output, string name, string text)
    {
        var line = $"  {name}".PadRight(Indent - 1);
        foreach (var word in text.Split(' '))
        {
            if (line.Length + 1 + word.Length > Width)
            {
                output.WriteLine(line);
                line = new string(' ', Indent - 1);
            }
            line += " " + word;
        }
        output.WriteLine(line);
    }
}
