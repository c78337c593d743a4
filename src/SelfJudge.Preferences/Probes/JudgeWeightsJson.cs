using System.Text.Json;
using System.Text.Json.Serialization;
using SelfJudge.Preferences.Judging;

namespace SelfJudge.Preferences.Probes;

/// <summary>Reads a judge's weights from their file's text, and keeps that text inside other JSON, such as a stored batch.</summary>
internal sealed class JudgeWeightsJson : JsonConverter<IJudgeWeights>
{
    /// <exception cref="JsonException">The text is no judge's weights.</exception>
    public static IJudgeWeights Parse(string json) => Probe.FromJson(json);

    public override IJudgeWeights Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        Parse(reader.GetString()!);

    public override void Write(Utf8JsonWriter writer, IJudgeWeights value, JsonSerializerOptions options) =>
        writer.WriteStringValue(value.ToJson());
}
