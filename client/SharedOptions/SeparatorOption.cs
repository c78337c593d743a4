using System.CommandLine;
using SelfJudge.CommandLine;

namespace SelfJudge.Client.SharedOptions;

/// <summary><c>--separator</c>, for the commands that write answers.</summary>
internal static class SeparatorOption
{
    private const string Name = "--separator", Input = "input";

    public static Option<string?> Create() =>
        Options.Choice(Name, "What separates the cells of a new .csv file; by default a comma.", ["comma", Input], null);

    /// <summary>Whether the input's separator is kept; null if the option is not given.</summary>
    public static bool? Of(ParseResult parse) => parse.GetValue<string?>(Name) is { } word ? word == Input : null;
}
