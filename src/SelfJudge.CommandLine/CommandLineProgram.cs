using System.CommandLine;
using System.CommandLine.Invocation;
using System.CommandLine.Parsing;
using System.Text;
using System.Text.RegularExpressions;

namespace SelfJudge.CommandLine;

/// <summary>Runs a program's commands. Reports any error in one clear line, and shuts down gracefully on request.</summary>
public static partial class CommandLineProgram
{
    public const int Failed = 1;

    /// <summary>The exit code after a graceful stop on request.</summary>
    public const int Cancelled = 3;

    /// <summary>An option of every command.</summary>
    public static Option<bool> Verbose { get; } =
        new("--verbose") { Description = "Log to the console, and show the stack trace of an error.", Recursive = true };

    /// <summary>Parses the arguments and runs the command. Returns the exit code.</summary>
    /// <param name="explain">Returns the user's message for an expected exception; null for one that is a bug in the program.</param>
    public static async Task<int> Run(RootCommand root, string[] arguments, Func<Exception, string?> explain)
    {
        // The code pages of Windows cannot hold all that a model writes.
        if (OperatingSystem.IsWindows())
            try
            {
                Console.OutputEncoding = Console.InputEncoding = new UTF8Encoding(encoderShouldEmitUTF8Identifier: false);
            }
            catch (IOException)
            {
                // A service has no console.
            }
        Terminal.Guard();
        root.Add(Verbose);
        Options.RefuseEmptyTexts(root);
        // A text that begins with @ is a text, and no file of further arguments.
        var parse = root.Parse(arguments, new ParserConfiguration { ResponseFileTokenReplacer = null });
        var isVerbose = parse.GetValue(Verbose);
        if (!isVerbose)
            AppDomain.CurrentDomain.UnhandledException += (_, e) =>
            {
                Console.Error.WriteLine(Describe(root, (Exception)e.ExceptionObject, explain, isVerbose));
                Termination.EndNow(Failed);
            };
        // Who names no command sees which there are; any other mistake is one line.
        if (parse.Action is ParseErrorAction && (parse.UnmatchedTokens.Count > 0 || parse.CommandResult.Command.Subcommands.Count == 0))
        {
            var mistake = parse.UnmatchedTokens.Count > 0
                ? Unknown(Mistyped(parse) ?? parse.UnmatchedTokens[0], parse.CommandResult.Command,
                    parse.CommandResult.Command.Options.FirstOrDefault(o => o.Required && parse.GetResult(o) is not { Implicit: false }))
                : parse.Errors[0].Message;
            await Console.Error.WriteLineAsync(PasswordOfUrl().Replace(mistake, "***"));
            return Failed;
        }
        using var termination = parse.Action is AsynchronousCommandLineAction ? new Termination() : null;
        try
        {
            return await parse.InvokeAsync(new InvocationConfiguration
            {
                EnableDefaultExceptionHandler = false,
                ProcessTerminationTimeout = null
            }, termination?.Token ?? CancellationToken.None);
        }
        catch (OperationCanceledException) when (termination is { Token.IsCancellationRequested: true })
        {
            return Cancelled;
        }
#pragma warning disable CA1031 // Nothing is hidden: what is no one's mistake but ours is said to be that.
        catch (Exception e)
#pragma warning restore CA1031
        {
            await Console.Error.WriteLineAsync(Describe(root, e, explain, isVerbose));
            return Failed;
        }
    }

    /// <summary>The error message for a word that a command does not accept.</summary>
    /// <param name="missing">A required option that was not given.</param>
    public static string Unknown(string word, Command command, Option? missing = null)
    {
        var path = command.Name;
        for (var parent = command.Parents.OfType<Command>().FirstOrDefault(); parent is not null; parent = parent.Parents.OfType<Command>()
            .FirstOrDefault())
            path = $"{parent.Name} {path}";
        List<string> known = word.StartsWith('-')
            ? [.. command.Options.Where(o => !o.Hidden).Select(o => o.Name).Append(Verbose.Name).Distinct()]
            : [.. command.Subcommands.Where(c => !c.Hidden).Select(c => c.Name)];
        return known.Count > 0 ? $"{word} is not {(word.StartsWith('-') ? "an option" : "a command")} of '{path}': "
                + (Suggestions.For(word, known) is { } meant ? $"did you mean {meant}?" : $"known are {string.Join(", ", known)}")
            : missing is not null && command.Arguments.Count == 0
                ? $"'{path}' needs {missing.Name}: if {word} is meant for it, write {missing.Name} {word}"
            : $"{word} is more than '{path}' takes: put a text with spaces between quotes, or see '{path} --help'";
    }

    [GeneratedRegex(@"(?<=://[^\s:/]*:)\S+(?=@)")]
    private static partial Regex PasswordOfUrl();

    // An unknown option is taken for an argument where the command has room for one, and only its value is left over.
    private static string? Mistyped(ParseResult parse) => parse.CommandResult.Children.OfType<ArgumentResult>().SelectMany(a => a.Tokens)
        .Select(token => token.Value).FirstOrDefault(word => word.StartsWith("--", StringComparison.Ordinal));

    private static string Describe(RootCommand root, Exception e, Func<Exception, string?> explain, bool isVerbose)
    {
        var message = explain(e)
            ?? $"an error in {root.Name} itself, not in what it was given: {e.GetType().Name}: "
            + $"{e.Message.ReplaceLineEndings(" ")}{(isVerbose ? "" : $" ({Verbose.Name} shows where)")}";
        return isVerbose ? $"{message}\n{e}" : message;
    }
}
