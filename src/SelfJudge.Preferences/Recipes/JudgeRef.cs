using System.Text.RegularExpressions;
using SelfJudge.Preferences.Judging;

namespace SelfJudge.Preferences.Recipes;

/// <summary>A reference to a judge or reward model, as written in recipes and options. This is the only parser of such names.</summary>
public abstract partial record JudgeRef
{
    private JudgeRef()
    {
    }

    /// <summary>The name as written in recipes and options.</summary>
    public abstract string Name { get; }

    /// <summary>The display name.</summary>
    public virtual string Called => Name;

    /// <summary>The name of its kind; null if it is a model on a model host.</summary>
    public virtual string? Kind => null;

    /// <summary>The abilities implied by the name alone. A registered kind reports its own before the run's first step.</summary>
    public virtual JudgeAbilities Abilities => JudgeAbilities.All;

    /// <summary>Whether it is one of the run's own models, and so not independent of the policies.</summary>
    public bool IsOwn => this is Policy or Start or Stage;

    /// <summary>The built-in world's oracle.</summary>
    public sealed record Oracle : JudgeRef
    {
        public const string Word = "oracle";

        public override string Name => Word;

        public override string Kind => Word;

        public override JudgeAbilities Abilities => JudgeAbilities.None;
    }

    /// <summary>The policy in training, as it is at each step.</summary>
    public sealed record Policy : JudgeRef
    {
        public const string Word = "policy";

        public override string Name => Word;

        public override string Called => "the policy itself";
    }

    /// <summary>The model that the run starts from.</summary>
    public sealed record Start : JudgeRef
    {
        public const string Word = "start";

        public override string Name => Word;

        public override string Called => "the model that the run starts from";
    }

    /// <summary>The model that a stage of the run leaves.</summary>
    public sealed record Stage(string Of) : JudgeRef
    {
        public override string Name => Of;
    }

    /// <summary>An external chat model.</summary>
    public sealed record Endpoint(JudgeEndpoint At) : JudgeRef
    {
        public const string Word = "endpoint";

        public override string Name => At.Name;

        public override string Kind => Word;

        public override JudgeAbilities Abilities => JudgeAbilities.SwapConsistency;
    }

    /// <summary>A judge of a kind that a silo has registered, written as <c>KIND:ARGUMENT</c>.</summary>
    public sealed record Registered(string Of, string Argument) : JudgeRef
    {
        public override string Name => $"{Of}:{Argument}";

        public override string Kind => Of;

        /// <summary>Null if the text is not of that form.</summary>
        public static Registered? Parse(string named) =>
            KindAndArgument().Match(named) is { Success: true, Groups: var parts } ? new(parts[1].Value, parts[2].Value) : null;
    }

    /// <summary>A model folder outside the run.</summary>
    public sealed record Folder(string Path) : JudgeRef
    {
        public override string Name => Path;
    }

    /// <summary>Whether a name is a reserved judge name: oracle, policy or start.</summary>
    public static bool IsWord(string name) => name is Oracle.Word or Policy.Word or Start.Word;

    /// <summary>Whether a text is a path. This depends only on the text, not on the contents of the current directory.</summary>
    public static bool IsPath(string named) => named.AsSpan().IndexOfAny('/', '\\') >= 0;

    /// <summary>Whether a text is an address. It may hold a secret, so it belongs in <c>judge.endpoints</c> and is never echoed.</summary>
    public static bool IsAddress(string named) => named.Contains("://", StringComparison.Ordinal);

    /// <summary>Resolves a judge name in a recipe. Null unless it is a reserved name, one of the recipe's stages, endpoints or graders, a
    /// path, or a kind with its argument.</summary>
    public static JudgeRef? Parse(string named, Recipe recipe) =>
        named == Oracle.Word ? new Oracle()
        : named == Policy.Word ? new Policy()
        : named == Start.Word ? new Start()
        : recipe.AllStages.Any(s => s.Name == named) ? new Stage(named)
        : recipe.Judge.EndpointOf(named) is { } endpoint ? new Endpoint(endpoint)
        : recipe.Judge.GradersOf(named) is { } graders ? graders.Judge
        : IsPath(named) && !IsAddress(named) ? new Folder(named)
        : Registered.Parse(named);

    /// <summary>Resolves a console option: the oracle, an address, a kind with its argument, or else a model.</summary>
    /// <param name="endpoint">The endpoint settings to use if the option is an address.</param>
    public static JudgeRef ParseOption(string named, JudgeEndpoint endpoint) =>
        named == Oracle.Word ? new Oracle()
        : IsAddress(named) ? new Endpoint(endpoint with { Name = named, Address = named })
        : Registered.Parse(named) is { } registered && !Path.Exists(named) ? registered
        : new Folder(named);

    public sealed override string ToString() => Name;

    // A kind has two letters at least, so that a drive of Windows is none.
    [GeneratedRegex(@"\A([a-z][a-z0-9-]+):([^/\\]+)\z")]
    private static partial Regex KindAndArgument();
}
