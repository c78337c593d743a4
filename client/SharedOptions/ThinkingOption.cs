using System.CommandLine;
using SelfJudge.CommandLine;
using SelfJudge.Preferences.Recipes;

namespace SelfJudge.Client.SharedOptions;

/// <summary><c>--thinking</c>, for every command in which a model answers or trains.</summary>
internal static class ThinkingOption
{
    private const string Name = "--thinking";

    public static Option<string?> Create() => Options.Choice(Name,
        "Whether a model that can think aloud does so before it answers. The default is its run's or its template's.", ["on", "off"], null);

    /// <summary>Null if it is not given.</summary>
    public static bool? Of(ParseResult parse) => parse.GetValue<string?>(Name) is { } word ? word == "on" : null;

    /// <summary>The same as a setting of a recipe.</summary>
    public static RecipeOverrides Settings(ParseResult parse) => RecipeOverrides.IfGiven("model.thinking", Of(parse));
}
