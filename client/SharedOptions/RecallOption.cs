using System.CommandLine;

namespace SelfJudge.Client.SharedOptions;

/// <summary>The option that turns off a task's stored texts.</summary>
internal static class RecallOption
{
    private const string Name = "--no-recall";

    public static Option<bool> Create() => new(Name)
    {
        Description = "Ask the model even for a row whose text a person has written or confirmed.",
    };

    public static bool Recalls(ParseResult parse) => !parse.GetValue<bool>(Name);
}
