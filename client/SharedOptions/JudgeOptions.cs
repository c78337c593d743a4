using System.CommandLine;
using SelfJudge.Answering;
using SelfJudge.CommandLine;
using SelfJudge.Evaluation.Comparisons;
using SelfJudge.Preferences.Recipes;

namespace SelfJudge.Client.SharedOptions;

/// <summary>The options that name the judge of a comparison.</summary>
internal sealed class JudgeOptions(string meaning, bool isRequired)
{
    private readonly ProbeOptions _probe = new();
    private readonly Option<string?> _model = new("--judge-model") { Description = "The model at the endpoint." };
    private readonly Option<string?> _key =
        new("--judge-key-env") { Description = "The environment variable that holds the endpoint's key." };
    private readonly Option<int?> _requests = Options.OptionalNumber<int>("--judge-requests",
        Options.SettingOf<JudgeEndpoint>(nameof(JudgeEndpoint.Requests)),
        "The most concurrent requests to the endpoint. The default is 8.");
    private readonly Option<double?> _timeout = Options.OptionalNumber<double>("--judge-timeout",
        Options.SettingOf<JudgeEndpoint>(nameof(JudgeEndpoint.Timeout)), "The seconds that a request may take. The default is 120.");

    public Option<string> Judge { get; } = new("--judge") { Description = meaning, Required = isRequired };

    public Option<string[]> Templates { get; } = new("--judge-template")
    {
        Description = "The name or file of a judge template; several vote. The default is the judge's own, or ultrafeedback for an "
            + "endpoint."
    };

    public void AddTo(Command command)
    {
        Array.ForEach<Option>([Judge, _model, _key, _requests, _timeout, Templates], command.Add);
        _probe.AddTo(command);
    }

    /// <param name="template">The dialogue template of a judge that is a model; null is its own.</param>
    public NamedJudge Resolve(ParseResult parse, string? template)
    {
        var named = NamedJudge.Resolve(parse.GetValue(Judge)!, parse.GetValue(_model), parse.GetValue(_key),
            parse.GetValue(Templates) ?? [], template, _probe.Resolve(parse));
        return WithLimits(parse, named);
    }

    /// <exception cref="UserError">Limits are given, and the judge is no endpoint.</exception>
    public NamedJudge WithLimits(ParseResult parse, NamedJudge named)
    {
        var requests = parse.GetValue(_requests);
        var timeout = parse.GetValue(_timeout);
        if (named.Source.Endpoint is not { } endpoint)
            return (requests ?? timeout) is null ? named : throw new UserError(
                "--judge-requests and --judge-timeout go with --judge https://HOST/v1; a grader has the keys requests and timeout");
        endpoint = endpoint with { Requests = requests ?? endpoint.Requests, Timeout = timeout ?? endpoint.Timeout };
        return named with { Source = named.Source with { Endpoint = endpoint } };
    }
}
