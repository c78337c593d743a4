using System.Collections;

namespace SelfJudge.CommandLine;

/// <summary>Reads options from the environment: <c>SELFJUDGE__SILO_PORT=11111</c> means <c>--silo-port 11111</c>.</summary>
public static class EnvironmentOptions
{
    private const string Prefix = "SELFJUDGE__";

    /// <summary>Appends the options from the environment that are not already in the arguments. Empty variables are ignored.</summary>
    public static string[] AddTo(string[] arguments) => AddTo(arguments, Environment.GetEnvironmentVariables());

    internal static string[] AddTo(string[] arguments, IDictionary environment) =>
    [
        .. arguments,
        .. from variable in environment.Cast<DictionaryEntry>()
           let name = (string)variable.Key
           let value = (string?)variable.Value
           where name.StartsWith(Prefix, StringComparison.Ordinal) && !string.IsNullOrEmpty(value)
           let option = $"--{name[Prefix.Length..].Replace('_', '-').ToLowerInvariant()}"
           where !arguments.Any(a => a == option || a.StartsWith($"{option}=", StringComparison.Ordinal)
               || a.StartsWith($"{option}:", StringComparison.Ordinal))
           from part in (string[])[option, value]
           select part,
    ];
}
