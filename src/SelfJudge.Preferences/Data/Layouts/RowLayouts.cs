using System.Text.Json;
using System.Text.Json.Nodes;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Settings;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Preferences.Data;

/// <summary>The layouts that rows may be of, and which of them a row is.</summary>
internal sealed record RowLayouts
{
    /// <summary>Among the keys of a layout, it stands for fields whose names the user chose.</summary>
    public const string EveryKey = "*";

    /// <summary>The columns that only <c>score</c> reads.</summary>
    public static readonly string[] IdKeys = ["prompt_ids", "chosen_ids", "rejected_ids"],
        LogProbKeys = ["policy_chosen_logp", "policy_rejected_logp", "ref_chosen_logp", "ref_rejected_logp"];

    private const string ColumnsOption = "--columns prompt=…,chosen=…,rejected=…, or data.columns in a recipe";

    private const string Tools = "tools";

    private static readonly StringComparer AnyCase = StringComparer.OrdinalIgnoreCase;

    // Read whatever the layout: turns, prompts and answers, and what rows to be scored bring.
    private static readonly string[] Common =
        [.. RowTurns.Keys, .. IdKeys, .. LogProbKeys, "prompt", "chosen", "rejected", "instruction", "answer", "winner", "completions",
            "tokens", .. RowNormalizer.TurnKeys];

    private static readonly HashSet<string> KnownColumns =
        new(KnownLayouts.Pairs.Concat(KnownLayouts.Answers).SelectMany(l => l.Columns.Concat(l.Keys)), StringComparer.OrdinalIgnoreCase);

    private readonly IReadOnlyList<RowLayout> _pairs, _answers;
    private readonly RowLayout? _given, _otherwise;
    private readonly ColumnPaths? _paths;

    private RowLayouts(IReadOnlyList<RowLayout> pairs, RowLayout? otherwise)
    {
        _pairs = pairs;
        _answers = KnownLayouts.Answers;
        _otherwise = otherwise;
    }

    private RowLayouts(ColumnPaths columns, int revision)
    {
        _pairs = _answers = [];
        _paths = columns;
        _given = NamedColumns.Layout(columns, new(revision));
        Revision = revision;
    }

    private RowLayouts(string[] columns)
    {
        _pairs = _answers = [];
        TableColumns = columns;
        _given = new RowLayout("a table", columns, "no pair", (JsonElement _) => RowComparison.None([], "no pair"));
    }

    /// <summary>
    /// Whether rows are read with the faults of version 0.3.0, such as dropping those that begin with #. A run that
    /// began with those rows has to go on with them.
    /// </summary>
    public bool ReadsAsBefore { get; init; }

    /// <summary>Whether each row is to be given back with its answer, even one without a prompt.</summary>
    public bool IsForAnswers { get; init; }

    /// <summary>Whether a task reads the rows. It takes a workbook's numbers as they are shown.</summary>
    public bool IsForTask { get; init; }

    /// <summary>Whether rows are wanted whole, and not only what their layout reads.</summary>
    public bool KeepsRows { get; init; }

    /// <summary>Whether a prompt without a response is a row.</summary>
    public bool TakesPrompts => _otherwise is not null;

    /// <summary>Those that are known.</summary>
    public static RowLayouts Known { get; } = new(KnownLayouts.Pairs, null);

    /// <summary>In the first revision rows are read as they stand, and labels beside answers are not.</summary>
    public int Revision { get; private init; } = Revisions.Latest;

    public RevisionRules Rules => new(Revision);

    /// <summary>Whether the task's run is older than <see cref="ReadsSheetStructure"/>.</summary>
    public bool IsOfEarlierTask { get; init; }

    /// <summary>See <see cref="RevisionRules.ReadsSheetStructure"/>. A batch without a task gets all back.</summary>
    public bool ReadsSheetStructure =>
        IsForTask ? !IsOfEarlierTask : Rules.ReadsSheetStructure && !IsForAnswers;

    /// <summary>Whether a system column is read in every layout, and a table's blanks after delimiters are left out.</summary>
    public bool IsCorrected
    {
        get => field || Rules.ReadsWholeRows;
        private init;
    }

    /// <summary>How a run gets what <see cref="IsCorrected"/> says, for messages.</summary>
    public static string ToCorrect => $"unless the recipe has revision: {Revisions.Third}";

    /// <summary>For prompts that are to be answered. They stay as their user wrote them, and as files of their answers have them.</summary>
    public static RowLayouts OfQuestions { get; } = new(KnownLayouts.Pairs, KnownLayouts.Prompts)
    {
        Revision = Revisions.First,
        IsCorrected = true,
    };

    /// <summary>Those that are known, and prompts alone.</summary>
    public static RowLayouts OfPrompts(int revision) => new(KnownLayouts.Pairs, KnownLayouts.Prompts) { Revision = revision };

    /// <summary>Whole rows of a table whose header has some of these columns.</summary>
    public static RowLayouts OfTable(params string[] columns) =>
        new(columns) { KeepsRows = true, IsForAnswers = true, IsForTask = true };

    /// <summary>A task's examples in the known layouts.</summary>
    public static RowLayouts OfExamples => Known with { KeepsRows = true, IsForTask = true };

    /// <summary>Those of <see cref="OfTable"/>, of which a column to fill is the first; else null.</summary>
    public string[]? TableColumns { get; }

    /// <summary>The columns that a user has named; null if layouts are told by their columns.</summary>
    public ColumnPaths? Named => _paths;

    /// <summary>The one that a user describes, or else those that are known.</summary>
    public static RowLayouts By(ColumnPaths? columns, int revision = Revisions.Latest) =>
        columns is not null ? new(columns, revision) : new(PairsOf(revision), null) { Revision = revision };

    /// <summary>A row as layouts are to read it (<see cref="RowNormalizer"/>).</summary>
    public JsonElement Normalize(JsonElement row, Action<string> note) =>
        !Rules.NormalizesRows ? Recased(row) : RowNormalizer.Normalize(
            _given is null && row.ValueKind == JsonValueKind.Object && !Fits([.. row.EnumerateObject().Select(column => column.Name)])
                ? LabelExports.Nested(Recased(row)) : row, _given?.Columns ?? [], note, this);

    /// <summary>The system message that goes before a row's prompt, whatever its layout; empty if there is none.</summary>
    public string SystemOf(JsonElement row) => IsCorrected && _given is null ? PromptColumns.SystemOf(row) : "";

    /// <summary>The comparisons of a row, or of rows that belong together.</summary>
    /// <param name="note">Hears of each column that looks like a part of the prompt and is not read.</param>
    public List<RowComparison> Read(RowLayout layout, IReadOnlyList<JsonElement> rows, Action<string> note)
    {
        var system = SystemOf(rows[0]);
        var read = (ReadsAsBefore ? [.. layout.Read(rows)] : UsualSpelling.Read(layout, rows))
            .ConvertAll(comparison => PromptColumns.Behind(system, comparison));
        var mayMissWinner = _paths is null ? layout == _otherwise : WinnerColumns.IsSide(_paths.Chosen);
        if (mayMissWinner && !IsForAnswers && WinnerColumns.Advice(rows[0].Columns()) is { } advice)
            note(advice);
        foreach (var column in read.Count == 0 ? [] : PromptColumns.Unread(rows[0], layout, read[0]))
            if (column != Tools || !Rules.ReadsToolColumns)
                note(Unread(column));
            else
                read = read.ConvertAll(comparison => comparison.With(prompt => Offered(prompt, $"{rows[0].Value(Tools)}")));
        if (_given is not null || TakesPrompts || !LabelExports.IsTie(rows[0]))
            return read;
        if (Rules.SkipsMarkedTies)
            return read.ConvertAll(comparison => RowComparison.None(comparison.Prompt, RowComparison.Tie));
        note($"this row is a tie by its own columns, and is learned as a preference unless the recipe has revision: {Revisions.Fourth}");
        return read;
    }

    /// <summary>What is said of a column that looks like a part of the prompt and is not read.</summary>
    public string Unread(string column) => $"the column \"{column}\" is not read" + (PromptColumns.IsSystem(column), _given) switch
    {
        (true, not null) => $"; add system={column} to the named columns",
        (true, _) when !IsCorrected => $" {ToCorrect}",
        (true, _) => ": it is no text, or the prompt has another system message",
        _ when column == Tools => $" except in a run with revision: {Revisions.Fourth}",
        _ => "; if the model is to see it, put its text into the prompt",
    };

    /// <summary>What rows of these unknown columns are to have, for messages.</summary>
    public string Expected(IReadOnlyCollection<string> columns)
    {
        if (_given is not null)
            return $"Rows must have {string.Join(", ", _given.Columns.Select(c => $"\"{c}\""))}";
        if (!TakesPrompts && NamedColumns.Usual([.. columns]) is { } usual)
            return $"For single answers, write --columns prompt={usual.Prompt},chosen={usual.Chosen}, or give the file "
                + "to 'align' as it is";
        var known = $"The known layouts are {string.Join("; ", _pairs.Concat(_answers).Select(l => l.Name))}. ";
        return TakesPrompts ? known + "Or give each row a \"prompt\"" : WinnerColumns.Advice(columns)
            ?? known + $"If one column always has the better answer, name the columns: {ColumnsOption}";
    }

    /// <summary>Whether a table's row of these cells names its columns.</summary>
    public bool IsHeader(string[] names) => _given is not null
        ? names.Intersect(_given.Keys.Where(key => key != EveryKey && !key.All(char.IsDigit))
            .Concat(_given.Columns), AnyCase).Any()
        : Suffice(names) || names.Contains("prompt", AnyCase);

    /// <summary>Whether a row needs no more than these columns.</summary>
    public bool Suffice(string[] names) => _given is not null ? !_given.Columns.Except(names, AnyCase).Any()
        : Fits(names) || Fits(Array.ConvertAll(names, name => name.ToLowerInvariant()));

    /// <summary>Whether a column of this name, with nothing beside it, is read as prompts.</summary>
    public bool NamesPrompts(string column) => _paths is null ? TakesPrompts && AnyCase.Equals(column, "prompt")
        : _paths.NamesOnlyPrompts && AnyCase.Equals(column, _paths.Prompt);

    /// <summary>Whether a row has a column for its prompt, and nothing in it.</summary>
    public bool HasEmptyPrompt(JsonElement row)
    {
        string?[] names = _paths is null ? ["prompt", "instruction", "messages", "conversations"] : [_paths.Prompt];
        var values = row.Columns().Where(name => names.Contains(name, AnyCase)).Select(name => row.Value(name)).ToList();
        return values.Count > 0 && values.TrueForAll(value => value?.GetRawText() is null or "[]");
    }

    /// <summary>The layout of a row.</summary>
    /// <exception cref="KeyNotFoundException">It is of none, or could be of two; the message says what is known.</exception>
    public RowLayout Of(JsonElement row)
    {
        if (_given is not null)
            return _given;
        HashSet<string> columns = row.ValueKind != JsonValueKind.Object ? []
            : [.. row.EnumerateObject().Where(p => p.Value.ValueKind != JsonValueKind.Null).Select(p => p.Name)];
        // TRL's columns say all that there is to say, whatever stands beside them.
        return KnownLayouts.Trl.Columns.All(columns.Contains) ? KnownLayouts.Trl
            : PairOf(row, columns) ?? (TakesPrompts && KnownLayouts.OpenDialogue(row) is not null ? _otherwise : null)
                ?? Judged(Find(_answers, columns), row) ?? _otherwise ?? throw NoLayout(row, columns);
    }

    /// <summary>The keys that rows of these columns may be read by; any others may hold whatever they like.</summary>
    public IReadOnlySet<string> KeysOf(IReadOnlyCollection<string> columns)
    {
        if (_given is not null)
            return RowTurns.Keys.Concat(_given.Columns).Concat(_given.Keys).ToHashSet(AnyCase);
        var keys = KeysFor(columns);
        if (!ReadsAsBefore && _pairs.Where(l => l.Columns.All(columns.Contains)).SequenceEqual([HhDialogue.Layout]))
            keys.UnionWith(DialoguePairs.Columns);
        // Columns in capitals are read only if they are of no layout as they stand.
        if (!Fits(columns))
        {
            var lower = KeysFor([.. columns.Select(column => column.ToLowerInvariant())]);
            keys.UnionWith([.. lower, .. columns.Where(column => lower.Contains(column.ToLowerInvariant()))]);
        }
        keys.UnionWith(columns.Where(column => IsCorrected && PromptColumns.IsSystem(column)
            || columns.Contains("chosen") && LabelExports.IsOfTies(column) || column == Tools && Rules.ReadsToolColumns));
        if (!Fits(columns) && columns.Any(column => column.EndsWith(LabelExports.Responses, StringComparison.Ordinal)))
            keys.UnionWith(columns);
        return keys;
    }

    // The column is a list, or the same written as a text.
    private static IReadOnlyList<Turn> Offered(IReadOnlyList<Turn> prompt, string tools)
    {
        try
        {
            return prompt.Count == 0 ? prompt : ToolTurns.With(prompt, new() { [Tools] = JsonNode.Parse(tools) });
        }
        catch (JsonException)
        {
            throw new KeyNotFoundException($"\"{Tools}\" must be a list of JSON schemas");
        }
    }

    private static IReadOnlyList<RowLayout> PairsOf(int revision) =>
        new RevisionRules(revision).SkipsEqualRatings ? KnownLayouts.Pairs
        : [.. KnownLayouts.Pairs.Select(l => l == UltraFeedback.Layout ? UltraFeedback.FirstRevision : l)];

    private HashSet<string> KeysFor(IReadOnlyCollection<string> columns) =>
        [.. Common, .. _pairs.Concat(_answers).Where(l => l.Columns.All(columns.Contains))
            .SelectMany(l => l.Columns.Concat(l.Keys).Concat(_answers.Contains(l) ? JudgedAnswers.Columns : []))];

    private bool Fits(IReadOnlyCollection<string> columns) => _pairs.Concat(_answers).Any(l => l.Columns.All(columns.Contains))
        || _otherwise is not null && columns.Any(column => column is "prompt" or "instruction");

    // Spreadsheets have headers in capitals. A row that is of a layout as it stands is left alone.
    private JsonElement Recased(JsonElement row)
    {
        static bool IsMiscased(JsonProperty column) => column.Name.Any(char.IsAsciiLetterUpper) && KnownColumns.Contains(column.Name);
        if (_given is not null || row.ValueKind != JsonValueKind.Object || !row.EnumerateObject().Any(IsMiscased)
            || Fits([.. row.EnumerateObject().Select(column => column.Name)]))
            return row;
        var recased = new Dictionary<string, JsonElement>();
        foreach (var column in row.EnumerateObject())
            if (!recased.TryAdd(IsMiscased(column) ? column.Name.ToLowerInvariant() : column.Name, column.Value))
                return row;
        return Fits(recased.Keys) ? JsonSerializer.SerializeToElement(recased) : row;
    }

    private KeyNotFoundException NoLayout(JsonElement row, HashSet<string> columns)
    {
        if (_pairs.Concat(_answers).FirstOrDefault(l => l.Columns.All(column => row.Has(column))) is { } meant)
            return row.NoText(meant.Columns.First(column => !columns.Contains(column)));
        if (columns.Contains("chosen") || columns.Contains("rejected"))
            return row.NoText(columns.Contains("chosen") ? "rejected" : "chosen");
        return new KeyNotFoundException($"the row has no known layout: {row.Describe()}. {Expected(columns)}");
    }

    // Names alone do not tell two whole dialogues from two answers beside a dialogue.
    private RowLayout? PairOf(JsonElement row, HashSet<string> columns)
    {
        var found = Find(_pairs.Where(layout => layout != DialoguePairs.Axolotl), columns);
        if (found?.Columns is ["instruction" or "question" or "input", .., "chosen", "rejected"] && !ReadsAsBefore
            && row.Value("chosen") is { ValueKind: JsonValueKind.Array } turns && turns.GetArrayLength() > 1)
            return HhDialogue.Layout;
        return found == HhDialogue.Layout && !ReadsAsBefore ? DialoguePairs.Of(row) ?? found : found;
    }

    // Who wants prompts alone wants one for each row.
    private RowLayout? Judged(RowLayout? answers, JsonElement row) =>
        answers is null || _otherwise is not null || !Rules.NormalizesRows ? answers : JudgedAnswers.Of(answers, row);

    // Of two whose columns a row has, the one with more: it asks for all that the other does.
    private RowLayout? Find(IEnumerable<RowLayout> layouts, HashSet<string> columns)
    {
        var fitting = layouts.Where(l => l.Columns.All(columns.Contains)).ToList();
        fitting = [.. fitting.Where(l => !fitting.Any(o => o.Columns.Count > l.Columns.Count && l.Columns.All(o.Columns.Contains)))];
        return fitting.Count < 2 ? fitting.FirstOrDefault()
            : throw new KeyNotFoundException(
                $"the row could be of {string.Join(" or of ", fitting.Select(l => $"{l.Name} ({string.Join(", ", l.Columns)})"))}: "
                + (_otherwise is null && WinnerColumns.Advice(columns) is null
                    ? $"name the columns to read, {ColumnsOption}" : "remove the columns of one of them"));
    }
}
