using System.CommandLine;
using SelfJudge.CommandLine;
using SelfJudge.Hosting;

namespace SelfJudge.Client.Reference;

/// <summary>Orders a command's help: the few options that most users need, and then the rest by topic.</summary>
internal static class OptionGroups
{
    /// <summary>A command that is not here has few options, and shows them in one list.</summary>
    public static IReadOnlyDictionary<string, string> Main { get; } = new Dictionary<string, string>
    {
        ["demo"] = "--quick --open --keep --out",
        ["align"] = "--model --data --fill --prompts --teacher --labels --time --out",
        ["data inspect"] = "--data --model --columns",
        ["plan"] = "--recipe --model --data --device --memory",
        ["jsft"] = "--model --data --lora --epochs --out",
        ["train"] = "--recipe --model --data --set --out",
        ["resume"] = "--train-now --labels",
        ["generate"] = "--prompt --model --strength --max-new-tokens",
        ["chat"] = "--model --strength --max-new-tokens",
        ["serve"] = "--model --samples --strength --listen",
        ["submit"] = "--model --samples --out --learn --detach",
        ["results"] = "--out --short --wait --for-import",
        ["compare"] = "--prompts --judge --grader --out",
        ["evaluate ifeval"] = "--model --baseline --out",
        ["evaluate alpaca"] = "--model --judge --out",
        ["evaluate vicuna"] = "--model --baseline --questions --judge --out",
        ["evaluate mt-bench"] = "--model --questions --judge --out",
        ["judge"] = "--model --prompt --a --b",
        ["score"] = "--model --adapter --data --out",
        ["convert"] = "--model --merge --adapter-only --format --out",
        ["cluster up"] = "--silos --devices --detach --open --port",
        ["silo"] = SiloCommand.MainOptions,
    };

    /// <summary>These come before the shared topics, because a name such as --keep means something else here.</summary>
    public static IReadOnlyList<(string Command, string Title, string Names)> OwnTopics { get; } =
    [
        ("demo", "Training", "--seed --seeds --all --judge-form"),
        ("demo", "With a chat model", "--model --align --questions --validation --set"),
        ("align", "With examples", "--from --system --whole-texts"),
        ("submit", "With examples", "--no-recall"),
        ("serve", "With examples", "--no-recall"),
        ("data inspect", "Trying a grader", "--grader --rows --samples --max-new-tokens"),
        ("serve", "Serving",
            "--name --host --port --api-key-env --allow-origin --keep --max-requests --request-timeout"),
        ("convert", "Contents", "--adapter --strength --with-examples --dtype --max-shard-size"),
        ("score", "Loss", "--loss --beta"),
    ];

    public static IEnumerable<OptionGroup> Of(Command command)
    {
        var path = ConsoleReference.PathOf(command);
        var own = OwnTopics.Where(topic => topic.Command == path).Select(topic => (topic.Title, topic.Names));
        return OptionGroup.Of(command, Main.GetValueOrDefault(path), own);
    }
}
