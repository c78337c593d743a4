using System.CommandLine;
using SelfJudge.Answering;
using SelfJudge.CommandLine;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Settings;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Teaching;

namespace SelfJudge.Client.Jobs;

/// <summary>The options of <c>resume</c> that change how many labels a person gives.</summary>
internal sealed class LabelGoalOptions
{
    private readonly Option<bool> _now =
        new("--train-now") { Description = "Ask a person for no more labels, and train with those that are there." };
    private readonly Option<int?> _labels = Options.OptionalNumber<int>("--labels",
        new SettingAttribute("Ask a person for this many labels in all.") { AtLeast = 1, AtMost = 1_000_000 });

    public void AddTo(Command command) => Array.ForEach<Option>([_now, _labels], command.Add);

    public bool AreGiven(ParseResult parse) => parse.GetValue(_now) || parse.GetValue(_labels) is not null;

    public void Apply(ParseResult parse, RunFolder folder, Recipe recipe)
    {
        if (parse.GetValue(_now) && parse.GetValue(_labels) is not null)
            throw new UserError("--train-now and --labels contradict each other: give one of them");
        var labelling = Labelling.Of(folder, recipe)
            ?? throw new UserError($"no person teaches run {folder.Name}: leave out --train-now and --labels");
        var wanted = Math.Max(labelling.Given, parse.GetValue(_labels) ?? 0);
        labelling.EndAt(wanted);
        var missing = wanted - labelling.Given;
        Console.WriteLine($"run {folder.Name} has {labelling.Given} labels, and asks for {(missing == 0 ? "no" : missing)} more");
    }
}
