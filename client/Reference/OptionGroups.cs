using System.CommandLine;
using SelfJudge.CommandLine;
using static SelfJudge.Client.Reference.ConsoleReference;

namespace SelfJudge.Client.Reference;

internal sealed record OptionGroup(string Title, IReadOnlyList<Row> Rows);

/// <summary>Orders a command's help: the few options that most users need, and then the rest by topic.</summary>
internal static class OptionGroups
{
    /// <summary>A command that is not here has few options, and shows them in one list.</summary>
    public static IReadOnlyDictionary<string, string> Main { get; } = new Dictionary<string, string>
    {
        ["demo"] = "--quick --open --keep --out",
        ["align"] = "--model --data --prompts --teacher --labels --time --out",
        ["data inspect"] = "--data --model --columns",
        ["plan"] = "--recipe --model --data --device --memory",
        ["jsft"] = "--model --data --lora --epochs --out",
        ["train"] = "--recipe --model --data --set --out",
        ["resume"] = "--train-now --labels",
        ["generate"] = "--prompt --model --strength --max-new-tokens",
        ["chat"] = "--model --strength --max-new-tokens",
        ["serve"] = "--model --samples --strength --listen",
        ["submit"] = "--model --samples --out --learn --detach",
        ["compare"] = "--prompts --judge --grader --out",
        ["evaluate ifeval"] = "--model --baseline --out",
        ["evaluate alpaca"] = "--model --judge --out",
        ["evaluate vicuna"] = "--model --baseline --questions --judge --out",
        ["evaluate mt-bench"] = "--model --questions --judge --out",
        ["judge"] = "--model --prompt --a --b",
        ["score"] = "--model --adapter --data --out",
        ["cluster up"] = "--silos --devices --detach --open --port",
        ["silo"] = "--config --model-host --no-model-host --device",
    };

    /// <summary>An option that no topic names comes last, under "Other options".</summary>
    public static IReadOnlyList<(string Title, string Names)> Topics { get; } =
    [
        ("Input and output", "--columns --questions --answers --judgments --references --gamed --limit "
            + "--max-length --short --separator --json"),
        ("Training", "--kl --top-layers --recipe --set --print --jsft --lora --epochs"),
        ("Model", "--adapter --strength --strength-b --template --no-template --thinking"),
        ("Sampling", "--samples --max-new-tokens --temperature --top-p --top-k --min-p --seed --stop --json-schema "
            + "--frequency-penalty --presence-penalty --repetition-penalty --generation-config"),
        ("Judging", "--grader --teacher --labels --judge-form --judge-template --judge-prompts --inconsistent "
            + "--probe --reader --relevance --prior-weight --prior-of --prior-per"),
        ("Hosted judge", "--judge-model --judge-key-env --judge-requests --judge-timeout"),
        ("Serving", "--serve --max-requests --request-timeout"),
        ("Pages", "--open --keep --port"),
        ("Device", "--device --dtype --workers --simulated-speed"),
        ("Network", "--listen --advertise --silo-port --gateway-port --http-port"),
        ("Access", "--tokens --runs-root --models-root"),
        ("Cluster", "--cluster --detach --clustering --primary --storage --redis --postgres --cluster-id "
            + "--tls-cert --tls-key --tls-ca"),
    ];

    /// <summary>These come before the shared topics, because a name such as --keep means something else here.</summary>
    public static IReadOnlyList<(string Command, string Title, string Names)> OwnTopics { get; } =
    [
        ("demo", "Training", "--seed --seeds --all --judge-form"),
        ("demo", "With a chat model", "--model --align --questions --validation --set"),
        ("data inspect", "Trying a grader", "--grader --rows --samples --max-new-tokens"),
        ("serve", "Serving",
            "--name --host --port --api-key-env --allow-origin --keep --max-requests --request-timeout"),
        ("score", "Loss", "--loss --beta"),
    ];

    public static IEnumerable<OptionGroup> Of(Command command)
    {
        var path = PathOf(command);
        var verbose = CommandLineProgram.Verbose;
        List<Row> left = [.. OptionRows(command), new(verbose.Name, "", verbose.Description, "")];
        List<OptionGroup> groups = [new("Arguments", [.. ArgumentRows(command)])];
        if (Main.TryGetValue(path, out var main))
        {
            var own = OwnTopics.Where(topic => topic.Command == path).Select(topic => (topic.Title, topic.Names));
            foreach (var (title, names) in own.Concat(Topics).Prepend(("Main options", main)))
            {
                List<Row> rows = [.. names.Split(' ').SelectMany(name => left.Where(row => row.Name == name))];
                left.RemoveAll(rows.Contains);
                groups.Add(new(title, rows));
            }
        }
        groups.Add(new(main is null ? "Options" : "Other options", left));
        return groups.Where(group => group.Rows.Count > 0);
    }
}
