using System.CommandLine;
using SelfJudge.Evaluation.Comparisons;

namespace SelfJudge.Client.SharedOptions;

/// <summary>The options that name the judge of a comparison.</summary>
internal sealed class JudgeOptions(string meaning, bool isRequired)
{
    private readonly ProbeOptions _probe = new();
    private readonly Option<string?> _model = new("--judge-model") { Description = "The model at the endpoint." };
    private readonly Option<string?> _key =
        new("--judge-key-env") { Description = "The environment variable that holds the endpoint's key." };

    public Option<string> Judge { get; } = new("--judge") { Description = meaning, Required = isRequired };

    public Option<string[]> Templates { get; } = new("--judge-template")
    {
        Description = "The name or file of a judge template; several vote. The default is the judge's own, or ultrafeedback for an "
            + "endpoint."
    };

    public void AddTo(Command command)
    {
        Array.ForEach<Option>([Judge, _model, _key, Templates], command.Add);
        _probe.AddTo(command);
    }

    /// <param name="template">The dialogue template of a judge that is a model; null is its own.</param>
    public NamedJudge Resolve(ParseResult parse, string? template) => NamedJudge.Resolve(parse.GetValue(Judge)!, parse.GetValue(_model),
        parse.GetValue(_key), parse.GetValue(Templates) ?? [], template, _probe.Resolve(parse));
}
