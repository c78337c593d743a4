using System.CommandLine;
using SelfJudge.Client.Reference;
using SelfJudge.CommandLine;

namespace SelfJudge.Client.Tests;

public sealed class HelpTests
{
    [Fact]
    public void Every_command_has_help_that_fits_80_columns_and_an_example_that_it_accepts()
    {
        var root = Commands.Root();

        Assert.All(root.Subcommands.SelectMany(command => command.Subcommands.Prepend(command)).Select(ConsoleReference.PathOf), path =>
        {
            using var help = new StringWriter();
            root.Parse($"{path} --help").Invoke(new InvocationConfiguration { Output = help });
            var text = $"{help}".Replace(root.Name, "selfjudge", StringComparison.Ordinal);
            Assert.Contains($"Example:\n  selfjudge {path}", text, StringComparison.Ordinal);
            Assert.DoesNotContain(text.Split('\n'), line => line.Length > 80);
            Assert.Empty(root.Parse(Examples.Of(path)).Errors);
        });
    }

    [Fact]
    public void Every_option_is_listed_once_and_no_list_is_long() => Assert.All(All().Values, command =>
    {
        var groups = OptionGroups.Of(command).Where(group => group.Title != "Arguments").ToList();
        Assert.Equal(NamesOf(command).Append("--verbose").Order(),
            groups.SelectMany(group => group.Rows).Select(row => row.Name).Order());
        Assert.Distinct(groups.Select(group => group.Title));
        Assert.InRange(groups[0].Rows.Count, 1, 10);
        Assert.All(groups, group => Assert.InRange(group.Rows.Count, 1, 13));
        Assert.DoesNotContain(groups.Skip(1).SelectMany(group => group.Rows), row => row.ByDefault == "required");
    });

    [Fact]
    public void The_groups_name_only_options_that_exist()
    {
        var commands = All();
        var everyName = commands.Values.SelectMany(NamesOf).ToList();
        Assert.All(OptionGroups.Main, main => Assert.Empty(main.Value.Split(' ').Except(NamesOf(commands[main.Key]))));
        Assert.All(OptionGroup.Topics, topic => Assert.Empty(topic.Names.Split(' ').Except(everyName)));
        Assert.All(OptionGroups.OwnTopics,
            topic => Assert.Empty(topic.Names.Split(' ').Except(NamesOf(commands[topic.Command]))));
    }

    [Fact]
    public void The_help_of_submit_begins_with_what_a_batch_needs()
    {
        using var help = new StringWriter();
        Commands.Root().Parse("submit --help").Invoke(new InvocationConfiguration { Output = help });
        var first = $"{help}".ReplaceLineEndings("\n").Split('\n')
            .SkipWhile(line => line != "Main options:").TakeWhile(line => line.Length > 0)
            .Where(line => line.StartsWith("  --", StringComparison.Ordinal)).Select(line => line.Trim().Split(' ')[0]);
        Assert.Equal(["--model", "--samples", "--out", "--learn", "--detach"], first);
    }

    private static Dictionary<string, Command> All() => Commands.Root().Subcommands
        .SelectMany(command => command.Subcommands.Prepend(command)).ToDictionary(ConsoleReference.PathOf);

    private static IEnumerable<string> NamesOf(Command command) =>
        command.Options.Where(option => !option.Hidden).Select(option => option.Name);
}
