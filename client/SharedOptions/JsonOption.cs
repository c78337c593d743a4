using System.CommandLine;
using System.Text.Json;
using System.Text.Json.Serialization;
using SelfJudge.CommandLine;
using SelfJudge.Preferences.Serialization;

namespace SelfJudge.Client.SharedOptions;

/// <summary><c>--json</c>.</summary>
internal sealed class JsonOption : Option<bool>
{
    private static readonly JsonSerializerOptions Json = new(JsonStyle.SnakeCase)
    {
        WriteIndented = true,
        NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals,
        Converters = { new JsonStringEnumConverter(JsonNamingPolicy.SnakeCaseLower) },
    };

    public JsonOption()
        : base("--json") => Description = "Print JSON instead.";

    public static void Print(object value) => Terminal.Data.WriteLine(JsonSerializer.Serialize(value, Json));
}
