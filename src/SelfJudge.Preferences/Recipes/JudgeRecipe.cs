using System.Text.RegularExpressions;
using SelfJudge.Preferences.Faithfulness;
using SelfJudge.Preferences.Settings;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Preferences.Recipes;

/// <summary>How pairs are judged.</summary>
public sealed record JudgeRecipe
{
    [Setting("The names or files of judge templates; several vote.")]
    public IReadOnlyList<string> Templates { get; init; } = ["world"];

    [Setting("pairwise: the model reads two responses in both orders and names the better one, as in the paper. pointwise: it grades each "
        + "response by itself. Built-in templates have both forms. probe: linear heads on the frozen model's hidden states score each "
        + "response. faithfulness: in a run with a task, each response is checked against its record. "
        + "The default is the form of the templates, or the one that the model was taught.")]
    public JudgeForm? Form { get; init; }

    [Setting("The settings of the form probe.")]
    public ProbeRecipe Probe { get; init; } = new();

    [Setting("The settings of the form faithfulness.")]
    public FaithfulnessRecipe Faithfulness { get; init; } = new();

    /// <summary>The names of templates in this recipe's form.</summary>
    internal IReadOnlyList<string> InForm(IReadOnlyList<string> templates) =>
        Form is { } form ? [.. templates.Select(name => PointwiseTemplates.InForm(name, form))] : templates;

    /// <summary>The default number of held-out pairs to judge for data from files, if <see cref="HeldOutPairs"/> is unset.</summary>
    public const int HeldOutPairsOfFiles = 500;

    [Setting("The most held-out pairs on which a stage's model is measured as a judge. The default is all of the built-in world's, or 500 "
        + "from files.", AtLeast = 1)]
    public int? HeldOutPairs { get; init; }

    [Setting("In off-policy, self-judge and rso, skip a pair when the judge's two orders disagree. Otherwise their mean decides (section "
        + "3.1).")]
    public bool RequireAgreement { get; init; }

    [Setting("Whether a judge or reward model reads the thoughts of a model that thinks aloud. If not, it reads the answer alone, and a "
        + "sample that never leaves its thoughts loses. The default is false from revision 3 on.")]
    public bool? ReadsThoughts { get; init; }

    [Setting("The most held-out pairs on which the judge or reward model is checked before a stage that samples; 0 skips the check. A "
        + "judge at chance level causes a warning.", AtLeast = 0, AtMost = 1_000_000)]
    public int GatePairs { get; init; } = 200;

    [Setting("The swap consistency that the check requires; 0.5 is chance.", AtLeast = 0,
        AtMost = 1)]
    public double GateSwapConsistency { get; init; } = 0.6;

    [Setting("Stop the run when the judge fails the check, instead of warning.")]
    public bool Gate { get; init; }

    [Setting("External chat models that stages and the evaluation can name as their judge.")]
    public IReadOnlyList<JudgeEndpoint> Endpoints { get; init; } = [];

    [Setting("Your own reward functions. A judge key names one of them, or graders for their weighted sum.")]
    public IReadOnlyList<GraderRecipe> Graders { get; init; } = [];

    /// <summary>The graders that a judge's name means; null if it means something else.</summary>
    internal GraderSum? GradersOf(string judge) =>
        Graders.Where(grader => grader.Name == judge || judge == GraderRecipe.All).ToList() is [_, ..] named ? GraderSum.Of(named) : null;

    /// <summary>The endpoint with the given name; null if there is none.</summary>
    public JudgeEndpoint? EndpointOf(string? judge) => Endpoints.FirstOrDefault(e => e.Name == judge);
}

/// <summary>A chat model at an OpenAI-compatible address, used as a judge as in OAIF (Guo et al. 2024).</summary>
public sealed partial record JudgeEndpoint
{
    [Setting("The name by which judge keys refer to it.", IsRequired = true)]
    public string Name { get; init; } = "";

    [Setting("The address without /chat/completions, such as https://HOST/v1.", IsRequired = true)]
    public string Address { get; init; } = "";

    [Setting("The model's name on the server.", IsRequired = true)]
    public string Model { get; init; } = "";

    [Setting("The silo's environment variable that holds the API key, if one is needed.")]
    public string? KeyEnv { get; init; }

    [Setting("The judge templates to ask it with; several vote.")]
    public IReadOnlyList<string> Templates { get; init; } = [JudgeTemplate.UltraFeedback.Name];

    [Setting("The most concurrent requests from each silo.", AtLeast = 1, AtMost = 1024)]
    public int Requests { get; init; } = 8;

    [Setting("The seconds that it may take for one request.", MoreThan = 0, AtMost = 1_000_000)]
    public double Timeout { get; init; } = 120;

    /// <summary>Azure's portal shows addresses of another protocol. Null for other providers.</summary>
    internal string? AzureAdvice => !AzureAddress().IsMatch(Address) ? null
        : "write Azure's address as https://HOST/openai/v1, and the deployment's name as the model";

    /// <summary>Describes the first invalid setting; null if all are valid.</summary>
    public string? FindProblem() => FindAddressProblem()
        ?? (string.IsNullOrWhiteSpace(Model) ? $"name the model that is to judge at {Address}"
        : Templates.Count == 0 ? "name at least one template"
        : FindPointwise() ?? SettingKeys.FindProblem(this));

    private string? FindPointwise() => Templates.FirstOrDefault(t => JudgeTemplate.FindBuiltIn(t)?.Form == JudgeForm.Pointwise) is { } name
        ? $"an endpoint compares pairs, and the template {name} is pointwise: name a pairwise one" : null;

    /// <summary>Describes a problem with the address or with the name of the API key's variable; null if there is none. The message omits
    /// any value that may hold a secret.</summary>
    public string? FindAddressProblem() =>
        !Uri.TryCreate(Address, UriKind.Absolute, out var address) || address.Scheme is not ("http" or "https") || address.Host.Length == 0
            ? "write the address as https://HOST/v1"
        : address.UserInfo.Length > 0 || Address.AsSpan().IndexOfAny('?', '#') >= 0
            ? AzureAdvice ?? "remove the user name, the password and anything after ? or # from the address; put the key in an "
                + "environment variable and name that"
        : KeyEnv is not null && !VariableName().IsMatch(KeyEnv)
            ? "this is not a valid name of an environment variable; write the variable's name, never the key itself"
        : KeyEnv is not null && address.Scheme == "http" && !address.IsLoopback
            ? $"the key would go to {address.Host} unencrypted; write the address as https://HOST/v1"
        : null;

    [GeneratedRegex(@"/openai/deployments/|[?&]api-version=|\.azure\.com\b")]
    private static partial Regex AzureAddress();

    [GeneratedRegex("^[A-Za-z_][A-Za-z0-9_]*$", RegexOptions.CultureInvariant)]
    private static partial Regex VariableName();
}
