namespace SelfJudge.Preferences.Grammars;

/// <summary>A way to write the values of JSON. Model families use several in their calls of tools.</summary>
internal sealed class Notation
{
    public static Notation Json { get; } = new();

    public static Notation Python { get; } = new() { Quotes = "\"'" };

    /// <summary><c>(port='Cork', hours=[1, 2])</c></summary>
    public static Notation Keywords { get; } = new() { Opening = "(", Closing = ")", BareKey = ("", "="), Inner = Python };

    /// <summary>Gemma's, in which one special token opens and closes a text.</summary>
    public static Notation Gemma { get; } = new() { BareKey = ("", ":"), RawText = ("<|\"|>", "<|\"|>") };

    /// <summary>The value of one of <see cref="Tags"/>. Only its schema tells a text from a number.</summary>
    public static Notation Tagged { get; } = new() { RawText = ("", "\n</parameter>"), Inner = Python };

    /// <summary>Qwen3.5's, with each argument between tags.</summary>
    public static Notation Tags { get; } =
        new() { Opening = "", Closing = "</function>", BareKey = ("<parameter=", ">\n"), Separator = "", Inner = Tagged };

    /// <summary>What an object begins with.</summary>
    public string Opening { get; private init; } = "{";

    public string Separator { get; private init; } = ",";

    public string Closing { get; private init; } = "}";

    /// <summary>What stands around a key; null if keys are written as texts are.</summary>
    public (string Opening, string Closing)? BareKey { get; private init; }

    public string Quotes { get; private init; } = "\"";

    /// <summary>What stands around a text without escapes; null if texts are quoted.</summary>
    public (string Opening, string Closing)? RawText { get; private init; }

    /// <summary>The notation of the values within an object or an array.</summary>
    public Notation Inner { get => field ?? this; private init; }
}
