using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.RegularExpressions;
using SelfJudge.Preferences.Settings;

namespace SelfJudge.Preferences.Recipes;

/// <summary>The graders that are built in.</summary>
public enum GraderCheck { Ifeval, Exact, Number, Regex, JsonSchema }

/// <summary>TRL's two formats of prompts and completions: texts, or lists of messages.</summary>
public enum TrlFormat { Standard, Conversational }

/// <summary>A user-supplied reward function. With only a name, it refers to a grader that the silo's operator registered.</summary>
public sealed partial record GraderRecipe
{
    /// <summary>The judge that is the weighted sum of all a recipe's graders.</summary>
    public const string All = "graders";

    [Setting("The name by which judge keys and metrics refer to it. A grader with only a name is one that the silo has registered.")]
    public string Name { get; init; } = "";

    [Setting("Its scores are multiplied by this.", AtLeast = -1e6, AtMost = 1e6)]
    public double Weight { get; init; } = 1;

    [Setting("A command line. The program keeps running, and answers each line of JSON with a line of scores.")]
    public string? Program { get; init; }

    [Setting("Whether each request to the program has an id, which its answer repeats. Other lines are then passed over.")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? EchoId { get; init; }

    [Setting("A reward function as TRL has them, written as FILE.py:NAME.")]
    public string? Python { get; init; }

    [Setting("Whether that function gets texts or lists of messages. The default is what the row's prompt is.")]
    public TrlFormat? Format { get; init; }

    [Setting("An address that gets the same JSON as a program, by POST. With model, it is a chat endpoint such as https://HOST/v1.")]
    public string? Address { get; init; }

    [Setting("The environment variable that holds the address's API key, if one is needed.")]
    public string? KeyEnv { get; init; }

    [Setting("The chat model at the address. It needs a checklist or a rubric.")]
    public string? Model { get; init; }

    [Setting("Questions about a response that the chat model answers with yes or no, one at a time.")]
    public IReadOnlyList<string> Checklist { get; init; } = [];

    [Setting("Criteria by which the chat model rates a response from 0 to 10, one at a time.")]
    public IReadOnlyList<string> Rubric { get; init; } = [];

    [Setting("A built-in grader. ifeval: the share of the row's instructions that are kept. exact and number: the response is the row's "
        + "answer, or its last number is. regex: it contains the pattern. json-schema: it is JSON that the schema accepts.")]
    public GraderCheck? Check { get; init; }

    [Setting("For exact and number, the column with the right answer; the default is answer. For regex, the pattern. For json-schema, the "
        + "schema's file.")]
    public string? Against { get; init; }

    [Setting("The folder in which a program starts and files are found. The default is the console's current folder.")]
    public string? Directory { get; init; }

    [Setting("The seconds that a program, function or address may take for one prompt, or a chat model for one item.",
        MoreThan = 0, AtMost = 1_000_000)]
    public double Timeout { get; init; } = 120;

    // Unfinished jobs name their graders by a hash of the JSON, which must not change while this is unset.
    [Setting("The most concurrent requests to an address. The default is 8.", AtLeast = 1, AtMost = 1024)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Requests { get; init; }

    /// <summary>How its address is asked; null if it has none.</summary>
    internal JudgeEndpoint? Endpoint => Address is null ? null : new()
    {
        Address = Address,
        Model = Model ?? "",
        KeyEnv = KeyEnv,
        Timeout = Timeout,
        Requests = Requests ?? new JudgeEndpoint().Requests,
    };

    /// <summary>Whether the recipe defines the grader, instead of only naming a registered one.</summary>
    public bool IsDefined => (Program ?? Python ?? Address) is not null || Check is not null;

    public static bool IsName(string text) => NameForm().IsMatch(text);

    /// <summary>Whether two graders give the same scores, whatever their weights.</summary>
    public bool IsSameAs(GraderRecipe other) =>
        JsonSerializer.Serialize(this with { Weight = 1 }) == JsonSerializer.Serialize(other with { Weight = 1 });

    /// <summary>Describes the first invalid setting; null if all are valid.</summary>
    public string? FindProblem() => Problems().FirstOrDefault(problem => problem.IsThere).What;

    private IEnumerable<(bool IsThere, string? What)> Problems()
    {
        yield return (!IsName(Name), "give it a name of letters, digits, _ and -, beginning with a letter");
        yield return (new object?[] { Program, Python, Address, Check }.Count(kind => kind is not null) > 1,
            "give only one of program, python, address and check");
        yield return (Python is not null && !FunctionForm().IsMatch(Python), "write python as FILE.py:NAME");
        yield return (EchoId is not null && Program is null, "echo_id goes with program");
        yield return (Format is not null && Python is null, "format goes with python");
        yield return ((KeyEnv ?? Model) is not null && Address is null, "model and key_env go with an address");
        yield return (Requests is not null && Address is null, "requests goes with an address");
        yield return (Model is null != (Checklist.Count + Rubric.Count == 0), "a model and a checklist or rubric go together");
        yield return (Against is not null && Check is null or GraderCheck.Ifeval, "against goes with exact, number, regex and json-schema");
        yield return (Against is null && Check is GraderCheck.Regex or GraderCheck.JsonSchema, "give the pattern or the schema's file");
        if (Endpoint?.FindAddressProblem() is { } unusable)
            yield return (true, unusable);
    }

    [GeneratedRegex(@"\A[A-Za-z][A-Za-z0-9_-]{0,63}\z")]
    private static partial Regex NameForm();

    [GeneratedRegex(@"\A.+\.py:\w+\z")]
    private static partial Regex FunctionForm();
}
