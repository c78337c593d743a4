using System.CommandLine;
using System.CommandLine.Help;
using System.Globalization;

namespace SelfJudge.CommandLine;

/// <summary>An option or an argument, as the help and the reference page list it.</summary>
internal sealed record HelpRow(string Name, string Placeholder, string? Meaning, string ByDefault)
{
    private const string Required = "required";

    public string Usage => $"{Name} {Placeholder}".TrimEnd();

    public bool IsRequired => ByDefault == Required;

    public static IEnumerable<HelpRow> OfOptions(Command command) =>
        command.Options.Where(option => !option.Hidden && option is not HelpOption).Select(Of);

    public static IEnumerable<HelpRow> OfArguments(Command command) => command.Arguments.Select(Of);

    public static HelpRow Of(Option option) => new(option.Name, PlaceholderOf(option), option.Description,
        option.Required ? Required : Default(option.HasDefaultValue, option.GetDefaultValue));

    private static HelpRow Of(Argument argument) => new(argument.Name.ToUpperInvariant(), "", argument.Description,
        Default(argument.HasDefaultValue, argument.GetDefaultValue));

    private static string PlaceholderOf(Option option)
    {
        if (option.Arity.MaximumNumberOfValues == 0 || option.ValueType == typeof(bool))
            return "";
        var name = option.Name.TrimStart('-').ToUpperInvariant();
        return option.AllowMultipleArgumentsPerToken ? $"{name}..." : name;
    }

    // An empty list and a switch that is off have no default worth showing.
    private static string Default(bool has, Func<object?> value) => (has ? value() : null) switch
    {
        null or false => "",
        string text => $"`{text}`",
        System.Collections.IEnumerable => "",
        var known => $"`{Convert.ToString(known, CultureInfo.InvariantCulture)}`",
    };
}
