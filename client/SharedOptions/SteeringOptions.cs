using System.CommandLine;
using SelfJudge.Abstractions;
using SelfJudge.Answering;
using SelfJudge.Answering.Models;
using SelfJudge.CommandLine;
using SelfJudge.Preferences.Grammars;

namespace SelfJudge.Client.SharedOptions;

/// <summary>The options that scale an adapter, penalize tokens, or hold an answer to a JSON schema.</summary>
internal sealed class SteeringOptions
{
    private readonly Option<double?> _strength = StrengthOption.Create();
    private readonly Option<double?> _frequency = Number("--frequency-penalty", nameof(ReplySteering.FrequencyPenalty));
    private readonly Option<double?> _presence = Number("--presence-penalty", nameof(ReplySteering.PresencePenalty));
    private readonly Option<double?> _repetition = Number("--repetition-penalty", nameof(ReplySteering.RepetitionPenalty));
    private readonly Option<double?> _minP = Number("--min-p", nameof(ReplySteering.MinP));
    private readonly Option<string?> _schema = new("--json-schema") { Description = "The file of a JSON schema that answers must fit." };
    private readonly Option<bool> _config = GenerationConfigOption();

    public static Option<bool> GenerationConfigOption() => new("--generation-config") { Description = GenerationConfig.Meaning };

    public void AddTo(Command command) =>
        Array.ForEach<Option>([_strength, _frequency, _presence, _repetition, _minP, _schema, _config], command.Add);

    /// <summary>The model at its strength, with its authors' settings if they are asked for.</summary>
    public SubmittedModel Configured(ParseResult parse, SubmittedModel model) =>
        (parse.GetValue(_config) ? GenerationConfig.AppliedTo(model) : model).AtStrength(parse.GetValue(_strength));

    /// <exception cref="UserError">The schema is not there, or cannot be enforced.</exception>
    public ReplySteering? Resolve(ParseResult parse, SubmittedModel model) => new ReplySteering
    {
        FrequencyPenalty = parse.GetValue(_frequency) ?? 0,
        PresencePenalty = parse.GetValue(_presence) ?? 0,
        RepetitionPenalty = parse.GetValue(_repetition) ?? model.Steering?.RepetitionPenalty ?? 1,
        MinP = parse.GetValue(_minP) ?? model.Steering?.MinP ?? 0,
        JsonSchema = parse.GetValue(_schema) is { } file ? SchemaIn(file) : null,
    }.Checked();

    private static string SchemaIn(string file)
    {
        try
        {
            var schema = File.ReadAllText(file);
            _ = JsonGrammar.Start(schema);
            return schema;
        }
        catch (Exception e) when (e is ArgumentException or IOException)
        {
            throw new UserError($"--json-schema {file}: {e.Message}");
        }
    }

    private static Option<double?> Number(string name, string property) =>
        Options.OptionalNumber<double>(name, Options.SettingOf<ReplySteering>(property));
}
