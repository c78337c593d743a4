using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using SelfJudge.Abstractions;
using SelfJudge.Answering.Replies;
using SelfJudge.Preferences.Randomness;
using SelfJudge.Preferences.Sampling;

namespace SelfJudge.Hosting;

/// <summary>How a stream ends.</summary>
/// <param name="IncludeUsage">Whether a last event without choices counts the tokens.</param>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Skip)]
internal sealed record StreamOptions(bool? IncludeUsage = null);

/// <summary>The tokens of a request. Every sample of a tournament counts, and the judging does not.</summary>
internal sealed record Usage(int PromptTokens, int CompletionTokens, int TotalTokens, PromptDetails PromptTokensDetails);

/// <summary>What is known of a request's prompt tokens.</summary>
/// <param name="CachedTokens">Those that the model had read before, and did not compute again.</param>
internal sealed record PromptDetails(int CachedTokens);

/// <summary>What requests for chat answers and for completions have in common.</summary>
internal abstract record SamplingRequest
{
    protected const int MostAlternatives = 20;

    private const int MostStops = 16, LongestStop = 256;

    // Clients ask for the most likely token by a temperature just above 0, because some servers refuse 0.
    private const double LowestTemperature = 1e-4;

    /// <summary>The name of a served model. For a chat, NAME@16 answers with the champion of 16 samples.</summary>
    public required string Model { get; init; }

    /// <summary>The number of choices.</summary>
    public int? N { get; init; }

    /// <summary>0 takes the most likely token. The default is the run's, or 1.</summary>
    public double? Temperature { get; init; }

    /// <summary>0 takes the most likely token. The default is the run's, or 0.9.</summary>
    public double? TopP { get; init; }

    /// <summary>0 and -1 keep all tokens.</summary>
    public int? TopK { get; init; }

    public int? MaxTokens { get; init; }

    /// <summary>From -2 to 2. It counts each time that the answer has a token.</summary>
    public double? FrequencyPenalty { get; init; }

    /// <summary>From -2 to 2. It counts once if the answer has a token.</summary>
    public double? PresencePenalty { get; init; }

    /// <summary>Above 1, it makes the tokens of the prompt and the answer less likely.</summary>
    public double? RepetitionPenalty { get; init; }

    /// <summary>llama.cpp's name for repetition_penalty.</summary>
    public double? RepeatPenalty { get; init; }

    /// <summary>Leaves out tokens that are less likely than this share of the most likely one.</summary>
    public double? MinP { get; init; }

    /// <summary>Token ids, each with a number from -100 to 100 that is added to its logit.</summary>
    public JsonElement? LogitBias { get; init; }

    /// <summary>Never draws an end token.</summary>
    public bool? IgnoreEos { get; init; }

    public OutputFormat? ResponseFormat { get; init; }

    /// <summary>A text or a list of texts. An answer ends before the first of them.</summary>
    public JsonElement? Stop { get; init; }

    /// <summary>The same seed gives the same answer. The default, and -1, is a random one.</summary>
    public long? Seed { get; init; }

    /// <summary>Whether to answer with server-sent events.</summary>
    public bool? Stream { get; init; }

    public StreamOptions? StreamOptions { get; init; }

    /// <summary>Only requests with the same salt find each other's tokens in the prefix cache.</summary>
    public string? CacheSalt { get; init; }

    [JsonExtensionData]
    public Dictionary<string, JsonElement>? Others { get; set; }

    public static string NameOf(FinishReason finish) => finish == FinishReason.Stop ? "stop" : "length";

    public static int Within(string key, int value, int least, int most) =>
        value >= least && value <= most ? value : throw ApiException.Invalid(key, $"must be from {least} to {most}, but is {value}");

    /// <summary>The text of a value; null if it is none.</summary>
    public static string? TextOf(JsonElement value)
    {
        try
        {
            return value.ValueKind == JsonValueKind.String ? value.GetString() : null;
        }
        catch (InvalidOperationException)
        {
            return null; // half of a surrogate pair, or bytes that are no UTF-8
        }
    }

    /// <summary>The number of choices, of which each takes so many samples.</summary>
    public int Choices(int samplesEach)
    {
        var choices = Within("n", N ?? 1, 1, ServeOptions.MostSamples);
        return (long)choices * samplesEach <= ServeOptions.MostSamples ? choices : throw ApiException.Invalid("n",
            $"the request asks for {(long)choices * samplesEach} samples in all, and the limit is {ServeOptions.MostSamples}");
    }

    /// <param name="part">Tells apart several requests to the model that come from this one.</param>
    /// <exception cref="ApiException">A value is out of range, or a key asks for something that is not supported.</exception>
    public ReplyRequest Asking(ModelClient model, ReplyPrompt prompt, int samples, int maxTokens, int part = 0)
    {
        UnusedKeys.Check(Others ?? []);
        var sampling = model.Model.Sampling.With(new SamplingOverrides
        {
            Temperature = Temperature is > 0 and < LowestTemperature || TopP == 0 ? 0 : Temperature,
            TopP = TopP == 0 ? null : TopP,
            TopK = TopK == -1 ? 0 : TopK,
            MaxNewTokens = maxTokens,
        });
        if (sampling.Problem() is { } problem)
            throw new ArgumentException(problem);
        var seed = (ulong)(Seed is null or -1 ? Random.Shared.NextInt64() : Seed.Value);
        return model.Request(prompt, samples, part == 0 ? seed : Seeds.Derive(Seeds.Derive(seed, "choice"), part), sampling) with
        {
            Stop = Stops(),
            CacheSalt = CacheSalt,
            Steering = Steering(model.Model.Steering ?? new()),
        };
    }

    private ReplySteering? Steering(ReplySteering usual)
    {
        var steering = new ReplySteering
        {
            FrequencyPenalty = FrequencyPenalty ?? 0,
            PresencePenalty = PresencePenalty ?? 0,
            RepetitionPenalty = RepetitionPenalty ?? RepeatPenalty ?? usual.RepetitionPenalty,
            MinP = MinP ?? usual.MinP,
            LogitBias = Biases(),
            IgnoreEos = IgnoreEos ?? false,
            JsonSchema = ResponseFormat?.SchemaText(),
        };
        if (steering.RepetitionPenalty != 1 && Others?.TryGetValue("repeat_last_n", out var last) == true && $"{last}" is not ("-1" or ""))
            throw ApiException.Invalid("repeat_last_n", "the repetition penalty counts the whole text: leave this out, or set it to -1");
        return steering is { IgnoreEos: true, JsonSchema: not null }
            ? throw ApiException.Invalid("ignore_eos", "an answer in JSON must be able to end: leave this out") : steering.Checked();
    }

    private Dictionary<int, float>? Biases()
    {
        if (LogitBias is not { } given || given.ValueKind == JsonValueKind.Array && given.GetArrayLength() == 0)
            return null;
        var wrong = ApiException.Invalid("logit_bias", "write token ids with numbers from -100 to 100, as in {\"42\": -100}");
        var biases = new Dictionary<int, float>();
        foreach (var entry in given.ValueKind == JsonValueKind.Object ? given.EnumerateObject() : throw wrong)
            biases[int.TryParse(entry.Name, NumberStyles.None, CultureInfo.InvariantCulture, out var id) ? id : throw wrong] =
                entry.Value.ValueKind == JsonValueKind.Number && entry.Value.GetSingle() is >= -100 and <= 100 and var bias ? bias
                    : throw wrong;
        return biases.Count > 0 ? biases : null;
    }

    private List<string> Stops()
    {
        IEnumerable<JsonElement> given = Stop is not { } stop ? [] : stop.ValueKind == JsonValueKind.Array ? stop.EnumerateArray() : [stop];
        var texts = given.Select(TextOf).ToList();
        return texts.Count <= MostStops && texts.TrueForAll(text => text?.Length <= LongestStop)
            ? [.. texts.OfType<string>().Where(text => text.Length > 0)]
            : throw ApiException.Invalid("stop", $"give a text, or a list of up to {MostStops}, each of at most {LongestStop} characters");
    }
}
