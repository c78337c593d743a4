using System.CommandLine;
using SelfJudge.Preferences.Settings;

namespace SelfJudge.CommandLine;

/// <summary>The options that the console and the silo share for models that they serve.</summary>
public sealed class ServingOptions
{
    private readonly Option<int> _maxRequests = Options.Number("--max-requests",
        new SettingAttribute("Requests to served models that may be under way at once. More are refused with 429.") { AtLeast = 1 }, 256);

    private readonly Option<int> _timeout = Options.Number("--request-timeout",
        new SettingAttribute("Seconds after which a request to a served model is given up.") { AtLeast = 1, AtMost = 86_400 }, 600);

    /// <summary>An option that may be repeated, whose values are NAME=PATH.</summary>
    public static Option<string[]> Named(string name, string meaning)
    {
        var option = new Option<string[]>(name) { Description = meaning };
        option.Validators.Add(result => Options.Refuse(result, text => text.Split('=', 2) is [[_, ..], [_, ..]] ? null
            : "write the name that clients use, an equals sign and the folder, as in helper=runs/first"));
        return option;
    }

    public static IEnumerable<(string Name, string Path)> Pairs(string[]? values) =>
        (values ?? []).Select(text => text.Split('=', 2)).Select(parts => (parts[0], parts[1]));

    public void AddTo(Command command)
    {
        command.Add(_maxRequests);
        command.Add(_timeout);
    }

    public int MaxRequests(ParseResult parse) => parse.GetValue(_maxRequests);

    public TimeSpan Timeout(ParseResult parse) => TimeSpan.FromSeconds(parse.GetValue(_timeout));
}
