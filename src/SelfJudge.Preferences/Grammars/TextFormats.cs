namespace SelfJudge.Preferences.Grammars;

/// <summary>The formats of JSON Schema as patterns. Each allows the usual way to write its values, which every validator accepts.</summary>
internal static class TextFormats
{
    private const string Fourth = "(0[48]|[2468][048]|[13579][26])";
    private const string Date = @"((?!0000)\d{4}-((0[1-9]|1[0-2])-(0[1-9]|1\d|2[0-8])|(0[13-9]|1[0-2])-(29|30)|(0[13578]|1[02])-31)"
        + $@"|(\d\d{Fourth}|{Fourth}00)-02-29)";
    private const string Time = @"([01]\d|2[0-3]):[0-5]\d:[0-5]\d(\.\d{1,6})?", Zone = @"(Z|[+-]((0\d|1[0-3]):[0-5]\d|14:00))";
    private const string Hours = @"T(\d{1,4}H(\d{1,4}M(\d{1,4}S)?)?|\d{1,4}M(\d{1,4}S)?|\d{1,4}S)";
    private const string Label = "[a-z0-9]+(-[a-z0-9]+)*", Host = $@"({Label}\.)+[a-z][a-z]+";
    private const string Byte = @"(25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)", Hex = "[0-9a-f]", Group = Hex + "{1,4}";
    private const string Path = $@"([\w.~!$&'()*+,;=:@/?-]|%[0-9A-F][0-9A-F])*";
    private const string Uri = $@"[a-z]+://(?![a-z0-9.-]{{64}})({Host}|localhost)(:[1-9]\d?\d?\d?)?([/?]{Path})?(#{Path})?";

    /// <summary>Formats of the standard that have no pattern here. Any other unknown format is an annotation.</summary>
    public static IReadOnlyList<string> Unenforced { get; } = ["regex", "uri-template", "relative-json-pointer"];

    public static string? PatternOf(string? format) => format switch
    {
        "date" => Date,
        "time" => Time + Zone,
        "partial-time" => Time,
        "date-time" => $"{Date}T{Time}{Zone}",
        "duration" => $$"""P(\d{1,4}W|(\d{1,4}Y(\d{1,4}M(\d{1,4}D)?)?|\d{1,4}M(\d{1,4}D)?|\d{1,4}D)({{Hours}})?|{{Hours}})""",
        "uuid" => $$"""{{Hex}}{8}(-{{Hex}}{4}){3}-{{Hex}}{12}""",
        ['u', 'u', 'i', 'd', >= '1' and <= '8' and var v] => $$"""{{Hex}}{8}-{{Hex}}{4}-{{v}}{{Hex}}{3}-[89ab]{{Hex}}{3}-{{Hex}}{12}""",
        "email" or "idn-email" => $@"(?=.{{0,64}}$)[\w+-]+(\.[\w+-]+)*@{Host}",
        "hostname" or "idn-hostname" => $"(?=.{{0,63}}$)({Host}|(?=[a-z]){Label})",
        "uri" or "iri" => Uri,
        "uri-reference" or "iri-reference" => $"{Uri}|/(?!/){Path}",
        "json-pointer" => "(/([^~/]|~[01])*)*",
        "ipv4" => $$"""{{Byte}}(\.{{Byte}}){3}""",
        "ipv6" => $$"""{{Group}}(:{{Group}}){7}|({{Group}}(:{{Group}}){0,2})?::({{Group}}(:{{Group}}){0,3})?""",
        _ => null,
    } is { } pattern ? $"^({pattern})$" : null;
}
