using System.CommandLine;
using System.CommandLine.Parsing;
using SelfJudge.Answering;
using SelfJudge.Answering.Answers;

namespace SelfJudge.Client.Jobs;

/// <summary>The options by which <c>results</c> and <c>submit</c> write an <see cref="ImportFile"/>.</summary>
internal static class ImportOptions
{
    private const string ForImport = "--for-import", WithDoubtful = "--with-doubtful";

    private static readonly string[] OfOtherForms = ["--short", "--separator"];

    public static void AddTo(Command command)
    {
        command.Add(new Option<bool>(ForImport)
        {
            Description = "Write the input with only its blank cells filled. Doubtful ones stay blank.",
        });
        command.Add(new Option<bool>(WithDoubtful) { Description = $"With {ForImport}, fill the doubtful cells too." });
    }

    public static bool AreGiven(ParseResult parse) =>
        parse.GetValue<bool>(ForImport) || parse.GetValue<bool>(WithDoubtful);

    /// <summary>Null if the usual results are wanted.</summary>
    /// <exception cref="UserError">The other options do not fit.</exception>
    public static ImportFile? Of(ParseResult parse, string? path)
    {
        if (!parse.GetValue<bool>(ForImport))
            return AreGiven(parse) ? throw new UserError($"{WithDoubtful} goes with {ForImport}") : null;
        if (Array.Find(OfOtherForms, name => parse.GetResult(name) is OptionResult { Implicit: false }) is { } other)
            throw new UserError($"{ForImport} keeps the input's form: leave out {other}");
        // Nothing in such a file tells it from the user's own work.
        if (path is null || new FileInfo(path) is { Exists: true, Length: > 0 })
            throw new UserError($"--out: with {ForImport}, name a file that is not there yet");
        return new(path, parse.GetValue<bool>(WithDoubtful));
    }
}
