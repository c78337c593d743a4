using System.CommandLine;
using SelfJudge.Client.Reference;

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
}
