using System.Text.Json;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Records;
using SelfJudge.Preferences.Settings;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Preferences.Tasks;

/// <summary>What the answers of a task are.</summary>
public enum AnswerKind
{
    /// <summary>Free texts, of which many may be right.</summary>
    Text,

    /// <summary>One of the examples' answers.</summary>
    Label,

    /// <summary>A JSON object or list.</summary>
    Json,

    /// <summary>A few words or a number, of which only one is right.</summary>
    Value,
}

/// <summary>What a task does with the parts of its examples that their rows do not give.</summary>
public enum UnsupportedText
{
    /// <summary>They are learned, as the words of a reply or a translation must be.</summary>
    Learn,

    /// <summary>They are learned, and an answer with such a part gets a note.</summary>
    Mark,

    /// <summary>They are left out of what is learned.</summary>
    Drop,
}

/// <summary>A job that a run learns from examples.</summary>
public sealed record TaskRecipe
{
    [Setting("The column to fill. Rows that have it are examples, and the others are prompts. Without this key, the "
        + "data has prompts with single answers.")]
    public string? Fill { get; init; }

    [Setting("The columns that make a row's record, in the order in which the model sees them.")]
    public IReadOnlyList<string> From { get; init; } = [];

    [Setting("Other columns, which a row that is sent as JSON may have.")]
    public IReadOnlyList<string> Ignored { get; init; } = [];

    [Setting("A blank row that has none of these cells is a variant of another row, and gets no answer.")]
    public IReadOnlyList<string> Needs { get; init; } = [];

    [Setting("A row that extends another row's cell in this column, as A1-red does A1, is neither learned nor filled.")]
    public string? VariantKey { get; init; }

    [Setting("Texts such as TBD, which count as blank in the column to fill.")]
    public IReadOnlyList<string> Placeholders { get; init; } = [];

    [Setting("An example whose answer has more characters is not learned.", AtLeast = 1)]
    public int? LongestAnswer { get; init; }

    [Setting("The system message of prompts that have none.")]
    public string? System { get; init; }

    [Setting("What the answers are. Labels and JSON are held to their form. All but texts are measured by accuracy.")]
    public AnswerKind Answers { get; init; }

    [Setting("The share of the examples on which the run checks itself, up to 200.", AtLeast = 0, AtMost = 0.5)]
    public double HeldOut { get; init; } = 0.2;

    [Setting("Write a row as JSON if its plain record could be misread, because a value looks like further cells.")]
    public bool ExactRecords { get; init; }

    [Setting("Also learn the examples' single sentences, and write a faulty answer again sentence by sentence.")]
    public bool Rewrite { get; init; }

    [Setting("What to do with the parts of examples that their rows do not give: learn them, learn them and mark them "
        + "in answers, or drop them.")]
    public UnsupportedText Unsupported { get; init; }

    internal RecordFormat Format => new(From);

    /// <summary>It is no key: <see cref="Under"/> sets it for the readers of rows.</summary>
    internal bool IgnoresSheetStructure { get; private init; }

    /// <summary>Likewise: whether returned results get new answers for their unchecked ones.</summary>
    internal bool RefreshesResults { get; init; }

    /// <summary>Columns match whatever their case.</summary>
    internal static StringComparer Columns => StringComparer.OrdinalIgnoreCase;

    /// <summary>A row's own spelling of a column; null if it lacks it.</summary>
    internal static string? NameIn(IReadOnlyCollection<string> columns, string column) =>
        columns.Contains(column) ? column : columns.FirstOrDefault(name => Columns.Equals(name, column));

    /// <summary>The task as a run of these rules reads its files.</summary>
    internal TaskRecipe Under(RevisionRules rules) => this with
    {
        IgnoresSheetStructure = !rules.ReadsSheetStructure,
        RefreshesResults = rules.KeepsPeoplesTexts,
    };

    /// <summary>A row as the model sees it. A single column needs no name.</summary>
    internal string RecordOf(RowCells row)
    {
        if (From is [var only])
            return row[only];
        var cells = From.Select(column => new Cell(column, row[column])).Where(cell => cell.Value != "").ToList();
        return ExactRecords ? Format.Write(cells) : RecordFormat.Plain(cells);
    }

    internal IReadOnlyList<Turn> WithSystem(IReadOnlyList<Turn> prompt) =>
        System is null || prompt.Any(turn => turn.Role == Role.System) ? prompt
            : [new(Role.System, System) { VariablesJson = prompt[0].VariablesJson }, .. prompt];

    /// <summary>A dialogue as the model was taught it. Its last message may be a row as a JSON object.</summary>
    /// <exception cref="ArgumentException">Such a row has a column that the task does not know.</exception>
    internal IReadOnlyList<Turn> Asked(IReadOnlyList<Turn> prompt)
    {
        if (Fill is null || AnswerShapes.JsonOf(prompt[^1].Content) is not { ValueKind: JsonValueKind.Object } row
            || From is [var only] && NameIn(row.Columns(), only) is null)
            return WithSystem(prompt);
        var record = RecordOf(new(row));
        // An empty cell may be left out, so only a stranger in its place shows that a name is misspelled.
        var strangers = row.Columns().Except([.. From, .. Ignored, Fill], Columns).ToList();
        if (strangers.Count > 0 && From.Except(row.Columns(), Columns).Any() || record == "")
            throw new ArgumentException((strangers is [var first, ..] ? $"the model knows no column \"{first}\""
                : "the row is empty") + $": give a row with {string.Join(", ", From)}");
        return WithSystem([.. prompt.SkipLast(1), prompt[^1] with { Content = record }]);
    }
}
