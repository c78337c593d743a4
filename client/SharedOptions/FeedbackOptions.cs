using System.CommandLine;
using SelfJudge.CommandLine;
using SelfJudge.Hosting.Recipes;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Settings;

namespace SelfJudge.Client.SharedOptions;

/// <summary>The options that give a run graders, a teacher or a distance.</summary>
internal sealed class FeedbackOptions
{
    private readonly GraderOption _graders = new("A reward function that judges the samples and measures the result. Beside --teacher it "
        + "only measures.");
    private readonly GraderOption _teacher = new("A grader whose verdicts are scarce, or 'me' to label in the browser. Its labels teach "
        + "the model to answer and to judge, and the model judges the other prompts.", "--teacher");
    private readonly Option<int?> _labels = Options.OptionalNumber<int>("--labels",
        new SettingAttribute("The most prompts that --teacher is asked about.") { AtLeast = 1 });
    private readonly Option<double?> _kl = Options.OptionalNumber<double>("--kl", Options.SettingOf<StageRecipe>(nameof(StageRecipe.Kl)),
        "How far Self-Judge may move the model, in nats per answer. The default is 5 with a probe. With 0 only the judge is made.");

    public void AddTo(Command command) => Array.ForEach<Option>([_graders.Option, _teacher.Option, _labels, _kl], command.Add);

    public FeedbackChoice Resolve(ParseResult parse) => new(parse.GetValue(_graders.Option) ?? [],
        parse.GetValue(_teacher.Option) ?? [], parse.GetValue(_labels), parse.GetValue(_kl));
}
