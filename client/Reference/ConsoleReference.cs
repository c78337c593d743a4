using System.CommandLine;
using System.Globalization;
using System.Text;
using SelfJudge.CommandLine;

namespace SelfJudge.Client.Reference;

/// <summary>The reference page of the console, generated from its commands.</summary>
internal static class ConsoleReference
{
    private const string Header = "\n| | meaning | default |\n|---|---|---|\n";

    public static string Render(Command root)
    {
        List<Command> commands = [.. Leaves(root).Where(command => command.Name != "silo")];
        // An option can mean different things in different commands. Only its most frequent meaning is listed as common.
        List<HelpRow> common =
        [
            .. commands.SelectMany(HelpRow.OfOptions).GroupBy(row => row.Name)
                .Select(rows => rows.CountBy(row => row).MaxBy(meaning => meaning.Value)).Where(meaning => meaning.Value > 1)
                .Select(meaning => meaning.Key).OrderBy(row => row.Name, StringComparer.Ordinal),
        ];
        var page = new StringBuilder();
        page.Append("# Commands\n\n").Append(Markdown.Generated).Append("""
            Run a command as `selfjudge COMMAND`, or from the sources as `dotnet run -c Release --project client -- COMMAND`. Every command
            takes `--help`, and `--verbose` to print logs and stack traces. Errors go to standard error. `selfjudge silo`
            has [a page of its own](silo.md).

            | exit code | meaning |
            |---|---|
            | 0 | The command finished. |
            | 1 | It failed. |
            | 3 | It stopped cleanly before it finished. |
            | 130, 143 | A second Ctrl-C or SIGTERM ended it at once. |

            ## Common options

            Each command lists the ones that it takes. Sampling and prior options default to the settings of the model's run,
            except that `evaluate ifeval` samples in its own way.

            """);
        page.Append(Header).AppendJoin("", common.Select(Line));
        foreach (var command in commands)
            Append(page, command, common);
        return page.ToString();
    }

    private static IEnumerable<Command> Leaves(Command command) =>
        command.Subcommands.Where(c => !c.Hidden)
            .SelectMany(c => c.Subcommands.Count == 0 ? [c] : c.Action is null ? Leaves(c) : Leaves(c).Prepend(c));

    public static string UsageOf(Command command)
    {
        var options = HelpRow.OfOptions(command).ToList();
        List<string> usage = [PathOf(command), .. command.Arguments.Select(Usage),
            .. options.Where(row => row.IsRequired).Select(row => row.Usage)];
        if (options.Exists(row => !row.IsRequired))
            usage.Add("[options]");
        return string.Join(' ', usage);
    }

    private static void Append(StringBuilder page, Command command, List<HelpRow> common)
    {
        page.Append(CultureInfo.InvariantCulture,
            $"\n## {PathOf(command)}\n\n`selfjudge {UsageOf(command)}`\n\n{Markdown.Text(command.Description ?? "")}\n");
        List<HelpRow> own = [.. HelpRow.OfArguments(command), .. HelpRow.OfOptions(command).Except(common)];
        if (own.Count > 0)
            page.Append(Header).AppendJoin("", own.Select(Line));
        var shared = HelpRow.OfOptions(command).Intersect(common).Select(row => $"`{row.Name}`").ToList();
        if (shared.Count > 0)
            page.Append(CultureInfo.InvariantCulture, $"\n[Common options](#common-options): {string.Join(", ", shared)}.\n");
    }

    public static string PathOf(Command command) =>
        command.Parents.OfType<Command>().FirstOrDefault() is { } parent and not RootCommand ? $"{PathOf(parent)} {command.Name}"
            : command.Name;

    private static string Usage(Argument argument)
    {
        var name = argument.Arity.MaximumNumberOfValues > 1 ? $"{argument.Name.ToUpperInvariant()}..." : argument.Name.ToUpperInvariant();
        return argument.Arity.MinimumNumberOfValues == 0 ? $"[{name}]" : name;
    }

    private static string Line(HelpRow row) =>
        $"| `{row.Usage}` | {Markdown.Cell(row.Meaning ?? "")} | {row.ByDefault} |\n";
}
