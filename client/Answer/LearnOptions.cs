using System.CommandLine;
using System.CommandLine.Parsing;
using SelfJudge.Answering;
using SelfJudge.Answering.Answers;
using SelfJudge.Answering.Models;
using SelfJudge.Client.Align;
using SelfJudge.Client.Sessions;
using SelfJudge.CommandLine;
using SelfJudge.Preferences.Methods;
using SelfJudge.Runs.Continuing;
using SelfJudge.Runs.Folders;

namespace SelfJudge.Client.Answer;

/// <summary>The options with which <c>submit</c> also teaches the model.</summary>
internal sealed class LearnOptions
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

    /// <exception cref="UserError">The model is no run, the folder is taken, or an option does not fit.</exception>
    public (Continuation Earlier, RunFolder Folder) Resolve(ParseResult parse, string model, ClusterAddress? cluster)
    {
        var given = parse.CommandResult.Children.OfType<OptionResult>().Where(option => !option.Implicit);
        if (given.Select(option => option.Option.Name).FirstOrDefault(IsExcluded) is { } excluded)
            throw new UserError($"{excluded} does not go with --learn, which samples and judges as the run did: leave "
                + "out one of them");
        var run = RunNames.TryFind(model)
            ?? throw (Path.Exists(model) ? LearningBatch.NoJudge(model) : NamedModel.Unknown(model, "--model"));
        ContinuedRecipe.CheckCanWait(run, cluster);
        var named = parse.GetValue(_learn)!;
        if (named == "" || File.Exists(new RunFolder(named).Recipe))
            throw new UserError($"--learn '{named}': name a new folder. 'resume' goes on with a run that has stopped");
        return (new Continuation(run), RunNames.New(named, ""));
    }

    private static bool IsExcluded(string option) =>
        Excluded.Contains(option) || option.StartsWith("--prior", StringComparison.Ordinal);
}
