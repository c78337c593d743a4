using System.CommandLine;
using System.CommandLine.Parsing;
using SelfJudge.Answering;
using SelfJudge.CommandLine;
using SelfJudge.Hosting;
using SelfJudge.Preferences.Methods;

namespace SelfJudge.Client.Answer;

/// <summary>The options with which <c>submit</c> also teaches the model.</summary>
internal sealed class LearnOption
{
    // With these, the samples or the judge would no longer be the run's.
    private static readonly string[] Excluded =
    [
        "--template", "--thinking", "--judge-template", "--grader", "--judge-form", "--probe", "--reader", "--relevance",
        "--stop", "--strength", "--frequency-penalty", "--presence-penalty", "--repetition-penalty", "--min-p",
        "--json-schema", "--generation-config",
    ];

    private readonly Option<string?> _learn = new("--learn")
    {
        Description = "Also learn from the tournaments, as a new run in this folder that continues the run of --model.",
    };

    private readonly Option<double?> _kl = Options.OptionalNumber<double>("--kl",
        Options.SettingOf<StageRecipe>(nameof(StageRecipe.Kl)),
        "With --learn, the distance from the first run's reference, in nats per answer. The default is the run's.");

    private readonly Option<double?> _rate = Options.OptionalNumber<double>("--learning-rate",
        Options.SettingOf<StageRecipe>(nameof(StageRecipe.LearningRate)),
        "With --learn, the learning rate of this one batch. The default is the run's.");

    private readonly Option<string?> _serveAs = new("--serve-as")
    {
        Description = "With --learn, the cluster serves the new model under this name, unless the run is rejected.",
    };

    private readonly Option<bool> _noYardstick = new("--no-yardstick")
    {
        Description = "With --learn, do not measure the run against the one before. Then only drift rejects it.",
    };

    private Option[] Dependent => [_kl, _rate, _serveAs, _noYardstick];

    public void AddTo(Command command) => Array.ForEach([_learn, .. Dependent], command.Add);

    public LearnOptions Complete(ParseResult parse, LearnOptions options) => options with
    {
        Kl = parse.GetValue(_kl),
        LearningRate = parse.GetValue(_rate),
        ServeAs = parse.GetValue(_serveAs),
        Yardstick = !parse.GetValue(_noYardstick),
    };

    public bool IsGiven(ParseResult parse)
    {
        if (parse.GetValue(_learn) is not null)
            return true;
        var given = Array.Find(Dependent, option => parse.GetResult(option) is { Implicit: false });
        return given is null ? false : throw new UserError($"{given.Name} goes with --learn NEW-RUN");
    }

    /// <summary>The new run's folder.</summary>
    /// <exception cref="UserError">An option does not fit.</exception>
    public string Resolve(ParseResult parse)
    {
        var given = parse.CommandResult.Children.OfType<OptionResult>().Where(option => !option.Implicit);
        if (given.Select(option => option.Option.Name).FirstOrDefault(IsExcluded) is { } excluded)
            throw new UserError($"{excluded} does not go with --learn, which samples and judges as the run did: leave "
                + "out one of them");
        return parse.GetValue(_learn)!;
    }

    private static bool IsExcluded(string option) =>
        Excluded.Contains(option) || option.StartsWith("--prior", StringComparison.Ordinal);
}
