using System.CommandLine;

namespace SelfJudge.CommandLine;

/// <summary>The options under one heading of a command's help.</summary>
internal sealed record OptionGroup(string Title, IReadOnlyList<HelpRow> Rows)
{
    /// <summary>An option that no topic names comes last, under "Other options".</summary>
    public static IReadOnlyList<(string Title, string Names)> Topics { get; } =
    [
        ("Input and output", "--columns --questions --answers --judgments --references --gamed --limit "
            + "--max-length --short --separator --for-import --with-doubtful --json"),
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

    /// <param name="main">The names of the options that come first; null for one list.</param>
    /// <param name="ownTopics">They come before the shared ones.</param>
    public static IEnumerable<OptionGroup> Of(Command command, string? main,
        IEnumerable<(string Title, string Names)> ownTopics)
    {
        List<HelpRow> left = [.. HelpRow.OfOptions(command).Union([HelpRow.Of(CommandLineProgram.Verbose)])];
        List<OptionGroup> groups = [new("Arguments", [.. HelpRow.OfArguments(command)])];
        if (main is not null)
            foreach (var (title, names) in ownTopics.Concat(Topics).Prepend(("Main options", main)))
            {
                List<HelpRow> rows = [.. names.Split(' ').SelectMany(name => left.Where(row => row.Name == name))];
                left.RemoveAll(rows.Contains);
                groups.Add(new(title, rows));
            }
        groups.Add(new(main is null ? "Options" : "Other options", left));
        return groups.Where(group => group.Rows.Count > 0);
    }
}
