using System.CommandLine;
using System.Text.RegularExpressions;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Client.Tests;

public sealed partial class CommandsTests
{
    public static TheoryData<string> Pages =>
    [
        .. Manual.HowToPages.Concat(["README.md", "docs/tutorial.md", "docs/explain/results.md", "docs/explain/real-model.md"])
            .Where(page => Manual.Commands(page).Any(Typed().IsMatch)),
    ];

    [Fact]
    public void The_help_names_every_command_once_under_a_heading_and_fits_80_columns()
    {
        var (root, help) = (Commands.Root(), Help("--help"));
        Assert.All(help, line => Assert.InRange(line.Length, 0, 79));
        Assert.All(root.Subcommands.Where(command => !command.Hidden),
            command => Assert.Single(help, line => line.StartsWith($"  {command.Name} ", StringComparison.Ordinal)));
        Assert.StartsWith("  demo ", help[Array.IndexOf(help, "Start:") + 1], StringComparison.Ordinal);
    }

    [Fact]
    public void A_commands_help_shows_its_options_even_if_required_ones_are_missing() =>
        Assert.Contains(Help("judge", "--help"), line => line.Contains("--prompt", StringComparison.Ordinal));

    [Theory]
    [MemberData(nameof(Pages))]
    public void The_manuals_commands_are_understood(string page) =>
        Assert.All(Manual.Commands(page).Select(line => Typed().Match(line)).Where(match => match.Success), match =>
        {
            List<string> words = [.. Word().Matches(match.Groups["rest"].Value).Select(word => word.Groups["text"].Value)
                .Where(word => word != "$judge").TakeWhile(word => word is not (">" or "|"))];
            var parse = Commands.Root().Parse([.. match.Groups["silo"].Success ? ["silo"] : Array.Empty<string>(), .. words]);
            // The reader's own files are not here.
            Assert.DoesNotContain(parse.Errors, error => !error.Message.Contains("there is no such f", StringComparison.Ordinal));
        });

    private static string[] Help(params string[] arguments)
    {
        using var output = new StringWriter();
        Assert.Equal(0, Commands.Root().Parse(arguments).Invoke(new InvocationConfiguration { Output = output }));
        return output.ToString().ReplaceLineEndings("\n").Split('\n');
    }

    [GeneratedRegex(@"(?:^(?:bin/cuda/)?selfjudge(?<silo>-silo)?|\| selfjudge|"
        + "--project client --|--rm(?: --no-deps)? console) (?<rest>.*)")]
    private static partial Regex Typed();

    [GeneratedRegex("\"(?<text>[^\"]*)\"|'(?<text>[^']*)'|(?<text>\\S+)")]
    private static partial Regex Word();
}
