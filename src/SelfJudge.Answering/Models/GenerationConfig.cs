using System.Text.Json.Nodes;
using SelfJudge.Abstractions;
using SelfJudge.Modeling.Files;
using SelfJudge.Preferences.Sampling;

namespace SelfJudge.Answering.Models;

/// <summary>The sampling settings that a model's authors recommend.</summary>
internal static class GenerationConfig
{
    public const string Meaning = "Take the sampling settings that are not given otherwise from the model's generation_config.json.";

    /// <summary>The model with the settings that the file names. The others stay.</summary>
    /// <exception cref="UserError">There is no such file, or a value is out of range.</exception>
    public static SubmittedModel AppliedTo(SubmittedModel model)
    {
        var path = Path.Combine(model.Chain[0].Folder ?? model.Name, "generation_config.json");
        if (!File.Exists(path))
            throw new UserError($"--generation-config: there is no {path}; leave the option out");
        try
        {
            return JsonFile.Read(path, json => model with { Sampling = SamplingOf(json, model.Sampling), Steering = SteeringOf(json) });
        }
        catch (ArgumentException e)
        {
            throw new UserError($"{path}: {e.Message}");
        }
    }

    private static SamplingOptions SamplingOf(JsonObject json, SamplingOptions usual)
    {
        var sampling = usual.With(new SamplingOverrides
        {
            Temperature = json.Value<bool>("do_sample") == false ? 0 : json.Value<double>("temperature"),
            TopP = json.Value<double>("top_p"),
            TopK = json.Value<int>("top_k") is { } k ? Math.Max(0, k) : null,
            MaxNewTokens = json.Value<int>("max_new_tokens"),
        });
        return sampling.Problem() is { } problem ? throw new ArgumentException(problem) : sampling;
    }

    private static ReplySteering? SteeringOf(JsonObject json) =>
        new ReplySteering { RepetitionPenalty = json.Value<double>("repetition_penalty") ?? 1, MinP = json.Value<double>("min_p") ?? 0 }
            .Checked();
}
