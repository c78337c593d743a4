using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using System.Net;
using System.Numerics;
using System.Reflection;
using System.Runtime.CompilerServices;
using SelfJudge.Preferences.Settings;

namespace SelfJudge.CommandLine;

/// <summary>Creates options that are validated during parsing. An error names the option, the value and the accepted values, which the help
/// also lists.</summary>
public static class Options
{
    private static readonly (string Unit, decimal Bytes)[] Units =
        [("KiB", 1L << 10), ("MiB", 1L << 20), ("GiB", 1L << 30), ("TiB", 1L << 40), ("KB", 1e3m), ("MB", 1e6m), ("GB", 1e9m),
            ("TB", 1e12m)];

    /// <summary>The description and range of a recipe key, for an option that corresponds to it.</summary>
    public static SettingAttribute SettingOf<T>(string property) =>
        typeof(T).GetProperty(property)!.GetCustomAttribute<SettingAttribute>()!;

    /// <summary>A number that has a default.</summary>
    /// <param name="meaning">Replaces the setting's description.</param>
    public static Option<T> Number<T>(string name, SettingAttribute setting, T byDefault, string? meaning = null) where T : struct,
        INumber<T> =>
        new(name)
        {
            Description = Help<T>(meaning ?? setting.Meaning, setting),
            CustomParser = result =>
            Parse<T>(name, setting, result) ?? default,
            DefaultValueFactory = _ => byDefault
        };

    /// <summary>A number that may be left out.</summary>
    public static Option<T?> OptionalNumber<T>(string name, SettingAttribute setting, string? meaning = null) where T : struct,
        INumber<T> =>
        new(name) { Description = Help<T>(meaning ?? setting.Meaning, setting), CustomParser = result => Parse<T>(name, setting, result) };

    /// <summary>One of several words; may be left out where it has no default.</summary>
    public static Option<string?> Choice(string name, string meaning, IReadOnlyList<string> known, string? byDefault)
    {
        var option = new Option<string?>(name) { Description = $"{meaning} One of {string.Join(", ", known)}." };
        if (byDefault is not null)
            option.DefaultValueFactory = _ => byDefault;
        string? Known(string value) => known.FirstOrDefault(k => k.Equals(value, StringComparison.OrdinalIgnoreCase));
        option.CustomParser = result => Known(result.Tokens[0].Value);
        option.Validators.Add(result => Refuse(result, value =>
            Known(value) is not null ? null : $"known are {string.Join(", ", known.SkipLast(1))} and {known[^1]}"));
        option.CompletionSources.Add([.. known]);
        return option;
    }

    /// <summary>The names of an enum's values, in lower case.</summary>
    public static IReadOnlyList<string> NamesOf<T>() where T : struct, Enum => [.. Enum.GetNames<T>().Select(n => n.ToLowerInvariant())];

    /// <summary>A size in bytes, such as 80GB; GB is 10⁹ bytes, GiB 2³⁰.</summary>
    /// <param name="takesBytes">Whether a number without a unit is taken, as bytes.</param>
    public static Option<long?> Size(string name, string meaning, bool takesBytes = false) =>
        new(name)
        {
            Description = $"{meaning} A size such as 80GB, 500MB or 24GiB.",
            CustomParser = result =>
            {
                if (ParseSize(result.Tokens[0].Value) is { } bytes)
                    return bytes;
                if (takesBytes && long.TryParse(result.Tokens[0].Value, CultureInfo.InvariantCulture, out var bare) && bare > 0)
                    return bare;
                result.AddError($"{name} {Shown(result.Tokens[0].Value)}: write a size such as 80GB or 24GiB");
                return null;
            },
        };

    /// <summary>Parses HOST:PORT, with PORT from 1 to 65535; null if the text is not such an address.</summary>
    public static DnsEndPoint? ParseAddress(string text) =>
        !text.Any("/@=,;?".Contains) && text.LastIndexOf(':') is > 0 and var colon
            && (!text[..colon].Contains(':') || IPAddress.TryParse(text[..colon], out _))
            && ushort.TryParse(text[(colon + 1)..], NumberStyles.None, CultureInfo.InvariantCulture, out var port) && port > 0
            ? new DnsEndPoint(text[..colon] is ['[', _, .., ']'] ? text[1..(colon - 1)] : text[..colon], port) : null;

    /// <summary>Validates an option's or argument's values during parsing.</summary>
    /// <param name="problem">Returns the error for a value; null if the value is valid.</param>
    public static void Refuse(SymbolResult result, Func<string, string?> problem)
    {
        var name = result switch { OptionResult option => option.Option.Name, ArgumentResult argument => argument.Argument.Name, _ => "" };
        foreach (var token in result.Tokens)
            if (problem(token.Value) is { } what)
                result.AddError($"{name} {Shown(token.Value)}: {what}");
    }

    /// <summary>Texts are paths, names and prompts, which are never empty. What may be, is a <see cref="FreeText"/>.</summary>
    internal static void RefuseEmptyTexts(Command command)
    {
        foreach (var option in command.Options.Where(o => o is not FreeText && IsText(o.ValueType)))
            option.Validators.Add(result => Refuse(result, ProblemOfText));
        // An option with several values would swallow a mistyped option behind it.
        foreach (var option in command.Options.Where(o => o.AllowMultipleArgumentsPerToken))
            option.Validators.Add(result => Refuse(result, text => text is ['-', '-', _, ..] && !Path.Exists(text)
                ? $"{command.Name} has no such option; '{command.Name} --help' lists them" : null));
        foreach (var argument in command.Arguments.Where(a => IsText(a.ValueType)))
            argument.Validators.Add(result => Refuse(result, ProblemOfText));
        foreach (var inner in command.Subcommands)
            RefuseEmptyTexts(inner);
    }

    internal static long? ParseSize(string text)
    {
        foreach (var (unit, bytes) in Units)
            if (text.EndsWith(unit, StringComparison.OrdinalIgnoreCase)
                && decimal.TryParse(text[..^unit.Length], NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var count)
                && count <= long.MaxValue / bytes && count * bytes >= 1)
                return (long)(count * bytes);
        return null;
    }

    private static string? ProblemOfText(string text) =>
        text.Length == 0 ? "must not be empty"
        : text.Contains('\0', StringComparison.Ordinal) ? "must not hold the character NUL"
        : null;

    private static bool IsText(Type type) => type == typeof(string) || type == typeof(string[]);

    private static T? Parse<T>(string name, SettingAttribute setting, ArgumentResult result) where T : struct, INumber<T>
    {
        var text = result.Tokens[0].Value;
        if (T.TryParse(text, IsWhole<T>() ? NumberStyles.AllowLeadingSign : NumberStyles.Float, CultureInfo.InvariantCulture, out var value)
            && setting.Allows(double.CreateChecked(value)))
            return value;
        result.AddError($"{name} {Shown(text)}: must be {Allowed<T>(setting)}");
        return null;
    }

    private static string Help<T>(string meaning, SettingAttribute setting) where T : struct, INumber<T> =>
        $"{meaning} {char.ToUpperInvariant(Allowed<T>(setting)[0])}{Allowed<T>(setting)[1..]}.";

    private static string Allowed<T>(SettingAttribute setting) where T : struct, INumber<T> => setting.Numbers(IsWhole<T>());

    private static bool IsWhole<T>() where T : struct, INumber<T> => typeof(T) != typeof(double);

    private static string Shown(string text) => text.Length == 0 ? "''" : text;

    [Obsolete("Kept for compiled programs. Use the overload with takesBytes."), OverloadResolutionPriority(-1)]
    public static Option<long?> Size(string name, string meaning) => Size(name, meaning, takesBytes: false);
}

/// <summary>An option whose text may be empty.</summary>
public sealed class FreeText(string name) : Option<string>(name);
