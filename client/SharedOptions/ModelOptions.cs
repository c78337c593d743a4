using System.CommandLine;
using SelfJudge.Answering;
using SelfJudge.Answering.Models;
using SelfJudge.Client.Sessions;
using SelfJudge.CommandLine;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Sampling;

namespace SelfJudge.Client.SharedOptions;

/// <summary>The options by which a command is told which model to ask, and where.</summary>
internal sealed class ModelOptions
{
    public Option<string?> Model { get; } =
        new("--model") { Description = "A run, a model folder or an adapter folder. The default is the newest completed run." };
    public Option<string?> Adapter { get; } = new("--adapter") { Description = "A PEFT adapter folder to load on top of the model." };
    public Option<string?> Template { get; } = CommonOptions.Template();
    public ClusterChoice Cluster { get; } = new();
    public DeviceOptions Device { get; } = new();

    public void AddTo(Command command)
    {
        foreach (var option in new Option[] { Model, Adapter, Template, ThinkingOption.Create() })
            command.Add(option);
        Cluster.AddTo(command);
        Device.AddTo(command);
    }

    /// <summary>The model, and what it is to run on, checked before any of it is loaded.</summary>
    /// <param name="template">The dialogue template where none is named.</param>
    public SubmittedModel Resolve(ParseResult parse, string? judgeTemplate = null, string? template = null)
    {
        _ = Device.Resolve(parse, Cluster.Resolve(parse));
        return NamedModel.Resolve(parse.GetValue(Model), NamedTemplates.ParseTemplate(parse.GetValue(Template)) ?? template, judgeTemplate,
            parse.GetValue(Adapter)).Thinking(ThinkingOption.Of(parse));
    }

    public Task<ModelSession> Open(ParseResult parse, SubmittedModel model) =>
        ModelSession.Open(model, Cluster.Resolve(parse), Device.Resolve(parse, Cluster.Resolve(parse)),
            parse.GetValue(CommandLineProgram.Verbose));
}

/// <summary>The options that say how text is drawn; what is left out is as the run's recipe, or else the paper, has it.</summary>
internal sealed class SamplingChoices
{
    private static readonly SamplingOptions Usual = new();

    private readonly Option<double?> _temperature = Of("--temperature", nameof(Usual.Temperature), Usual.Temperature);
    private readonly Option<double?> _topP = Of("--top-p", nameof(Usual.TopP), Usual.TopP);
    private readonly Option<int?> _topK = Of("--top-k", nameof(Usual.TopK), Usual.TopK);
    private readonly Option<int?> _maxNewTokens = Of("--max-new-tokens", nameof(Usual.MaxNewTokens), Usual.MaxNewTokens);

    public Option<ulong> Seed { get; } = CommonOptions.Seed("The seed of all samples and brackets.");

    public void AddTo(Command command)
    {
        foreach (var option in new Option[] { _temperature, _topP, _topK, _maxNewTokens, Seed })
            command.Add(option);
    }

    public SamplingOptions Resolve(ParseResult parse, SamplingOptions defaults) => defaults.With(Overrides(parse));

    public SamplingOverrides Overrides(ParseResult parse) => new()
    {
        Temperature = parse.GetValue(_temperature),
        TopP = parse.GetValue(_topP),
        TopK = parse.GetValue(_topK),
        MaxNewTokens = parse.GetValue(_maxNewTokens),
    };

    private static Option<T?> Of<T>(string name, string key, T usual)
        where T : struct, System.Numerics.INumber<T>
    {
        var setting = Options.SettingOf<SamplingOptions>(key);
        return Options.OptionalNumber<T>(name, setting, $"{setting.Meaning} The default is the run's or the benchmark's, or else {usual}.");
    }
}

/// <summary>The options that say what likelihood counts beside the judge; what is left out is as the evaluation of the run's recipe has
/// it.</summary>
internal sealed class PriorChoices
{
    private readonly Option<double?> _weight =
        Options.OptionalNumber<double>("--prior-weight", Options.SettingOf<MatchPrior>(nameof(MatchPrior.Weight)),
        "The weight of the answers' log-likelihoods in a match, beside the judge's log-odds. With 0 the judge decides alone.");
    private readonly Option<string?> _of = Options.Choice("--prior-of",
        "Use the likelihood under the answering model, or under the model that its last stage started from.", Options.NamesOf<PriorModel>(),
            null);
    private readonly Option<string?> _per =
        Options.Choice("--prior-per", "Use the log-likelihood of the whole answer, or its mean per "
            + "token.", Options.NamesOf<PriorUnit>(), null);

    public void AddTo(Command command)
    {
        foreach (var option in new Option[] { _weight, _of, _per })
            command.Add(option);
    }

    /// <exception cref="UserError">The reference's likelihood is asked for of a model that has none.</exception>
    public MatchPrior Resolve(ParseResult parse, SubmittedModel model)
    {
        var prior = new MatchPrior
        {
            Weight = parse.GetValue(_weight) ?? model.Prior.Weight,
            Of = parse.GetValue(_of) is { } of ? Enum.Parse<PriorModel>(of, ignoreCase: true) : model.Prior.Of,
            Per = parse.GetValue(_per) is { } per ? Enum.Parse<PriorUnit>(per, ignoreCase: true) : model.Prior.Per,
        };
        return prior is { IsUsed: true, Of: PriorModel.Reference } && model.Reference.Count == 0
            ? throw new UserError($"--prior-of reference: {model.Name} is not a run, so its reference model is unknown; name a run")
                : prior;
    }
}
