using System.Numerics;
using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using SelfJudge.Answering.Answers;

namespace SelfJudge.Hosting;

/// <summary>Reads the JSON of a request to a served model, and says what is wrong with it.</summary>
internal static class RequestBody
{
    public const int Longest = 4 << 20;

    private static readonly JsonSerializerOptions Strict = new(PromptResult.Json)
    {
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
        AllowDuplicateProperties = false,
        Converters = { new WholeNumbers<int>(), new WholeNumbers<long>() },
    };

    /// <exception cref="ApiException">The body is not such a request.</exception>
    public static async Task<T> Read<T>(HttpContext http, CancellationToken cancellation)
    {
        // No other site can make a browser send this type without asking first.
        if (!http.Request.HasJsonContentType())
            throw new ApiException(StatusCodes.Status415UnsupportedMediaType, "send the header 'Content-Type: application/json'");
        http.Features.Get<IHttpMaxRequestBodySizeFeature>()?.MaxRequestBodySize = Longest;
        try
        {
            return await JsonSerializer.DeserializeAsync<T>(http.Request.BodyReader, Strict, cancellation) ?? throw new JsonException();
        }
        catch (JsonException e)
        {
            var key = e.Path is ['$', '.', .. var path] ? path : null;
            var problem = e switch
            {
                NotWholeException => e.Message,
                { InnerException: JsonException } =>
                    $"the body is not valid JSON at line {e.LineNumber + 1}, byte {e.BytePositionInLine + 1}",
                _ when key is not null => "the key is unknown or repeated, or its value is not of the right type",
                _ => $"the body must be a JSON object with the required keys {RequiredKeys<T>()}; /openapi/v1.json describes it",
            };
            throw key is null ? new ApiException(StatusCodes.Status400BadRequest, problem) : ApiException.Invalid(key, problem);
        }
    }

    private static string RequiredKeys<T>() => string.Join(" and ",
        Strict.GetTypeInfo(typeof(T)).Properties.Where(key => key.IsRequired).Select(key => key.Name).Order(StringComparer.Ordinal));

    private sealed class NotWholeException(string message) : JsonException(message);

    // Some clients keep all numbers as floats, and write 2 as 2.0.
    private sealed class WholeNumbers<T> : JsonConverter<T> where T : struct, IBinaryInteger<T>, IMinMaxValue<T>
    {
        public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            reader.TokenType == JsonTokenType.Number && reader.TryGetDecimal(out var number) && decimal.IsInteger(number)
                && number >= decimal.CreateChecked(T.MinValue) && number <= decimal.CreateChecked(T.MaxValue)
                ? T.CreateChecked(number) : throw new NotWholeException($"must be a whole number of at most {T.MaxValue}");

        public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) =>
            writer.WriteNumberValue(long.CreateChecked(value));
    }
}
