using System.CommandLine;
using System.CommandLine.Parsing;
using SelfJudge.Answering;
using SelfJudge.CommandLine;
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

    public void AddTo(Command command) => Array.ForEach<Option>([_learn, _kl], command.Add);

    public double? Kl(ParseResult parse) => parse.GetValue(_kl);

    public bool IsGiven(ParseResult parse) => parse.GetValue(_learn) is not null
        || (Kl(parse) is null ? false : throw new UserError("--kl goes with --learn NEW-RUN"));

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
