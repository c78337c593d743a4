using System.CommandLine;
using System.CommandLine.Parsing;
using SelfJudge.Preferences.Yaml;

namespace SelfJudge.CommandLine;

/// <summary>Reads options from a YAML file: the line <c>silo-port: 11111</c> means <c>--silo-port 11111</c>.</summary>
public static class ConfigurationFile
{
    /// <summary>The option that names the file.</summary>
    public static Option<string?> Option { get; } = new("--config")
    {
        Description = "A YAML file of options, such as 'silo-port: 11111'. The command line and the environment override it."
    };

    /// <summary>Appends the options from the configuration file that the arguments name. Options already in the arguments take
    /// precedence.</summary>
    /// <exception cref="IOException">The file cannot be read.</exception>
    /// <exception cref="InvalidDataException">The file is not valid YAML, or has an unknown option or an invalid value; the message names
    /// file and line.</exception>
    public static string[] AddTo(string[] arguments, RootCommand command)
    {
        var given = Parse(command, arguments);
        if (!IsGiven(given, Option) || given.GetValue(Option) is not { Length: > 0 } path)
            return arguments;
        if (!File.Exists(path))
            throw new FileNotFoundException($"{Option.Name} {path}: there is no such file");
        if (YamlReader.ReadFile(path) is not YamlMap { Entries: var entries })
            throw new InvalidDataException($"{path}: a configuration has lines such as 'silo-port: 11111'");
        var all = arguments.ToList();
        foreach (var (key, (place, value)) in entries)
        {
            var option = command.Options.FirstOrDefault(o => o != Option && o.Name == $"--{key}") ?? throw new InvalidDataException(
                $"{place}: unknown key '{key}'; known are {string.Join(", ", command.Options.Where(IsSetting).Select(o => o.Name[2..]))}");
            if (value is not YamlScalar { Text: { Length: > 0 } text })
                throw new InvalidDataException($"{place}: {key} needs a value, and has {(value.IsEmpty ? "none" : value.Shown)}");
            // One word, so that a value may begin with a dash.
            var argument = $"{option.Name}={text}";
            if (Parse(command, [argument]).Errors is [var error, ..])
                throw new InvalidDataException($"{place}: {error.Message}");
            if (!IsGiven(given, option))
                all.Add(argument);
        }
        return [.. all];
    }

    private static bool IsSetting(Option option) =>
        option != Option && option is not System.CommandLine.Help.HelpOption and not VersionOption && !option.Hidden;

    private static bool IsGiven(ParseResult parse, Option option) => parse.GetResult(option) is OptionResult { Implicit: false };

    private static ParseResult Parse(RootCommand command, string[] arguments) =>
        command.Parse(arguments, new ParserConfiguration { ResponseFileTokenReplacer = null });
}
