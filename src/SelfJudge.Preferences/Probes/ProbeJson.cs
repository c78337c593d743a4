using System.Text.Json;
using System.Text.Json.Serialization;

namespace SelfJudge.Preferences.Probes;

/// <summary>Keeps the text of a probe's file inside other JSON, such as a stored batch.</summary>
internal sealed class ProbeJson : JsonConverter<Probe>
{
    public override Probe Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        Probe.FromJson(reader.GetString()!);

    public override void Write(Utf8JsonWriter writer, Probe value, JsonSerializerOptions options) =>
        writer.WriteStringValue(value.ToJson());
}
