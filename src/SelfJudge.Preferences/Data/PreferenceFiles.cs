using System.Text;
using System.Text.Json;
using SelfJudge.Preferences.Randomness;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Settings;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Preferences.Data;

/// <summary>An existing answer to a prompt, read from a file.</summary>
/// <param name="Tokens">The answer's length in tokens, if the file gives it.</param>
public sealed record GivenAnswer(IReadOnlyList<Turn> Prompt, string Answer, int? Tokens);

/// <summary>A layout in which preference data is published.</summary>
/// <param name="Columns">The columns that identify the layout.</param>
/// <param name="Rule">How a row is turned into a pair.</param>
/// <param name="HasPairs">Whether its rows compare responses. If not, they hold single answers, which only the policy learns.</param>
public sealed record PublishedLayout(string Name, IReadOnlyList<string> Columns, string Rule, bool HasPairs);

/// <summary>Reads prompts and preference pairs from a file or folder: JSON Lines (plain or gzipped), JSON, a table or Parquet. A row's
/// columns determine its layout (<see cref="KnownLayouts"/>).</summary>
public static class PreferenceFiles
{
    private const int RowsLookedAt = 100;
    internal const string EmptyPrompt = "the prompt is empty";

    /// <summary>The recognised row layouts.</summary>
    public static IReadOnlyList<PublishedLayout> Layouts { get; } =
        [.. KnownLayouts.Pairs.Select(l => new PublishedLayout(l.Name, l.Columns, l.Rule, HasPairs: true)),
            .. KnownLayouts.Answers.Select(l => new PublishedLayout(l.Name, l.Columns, l.Rule, HasPairs: false))];

    /// <summary>The files to read for a path: the file itself, or the training files of a folder.</summary>
    /// <exception cref="DataException">No such file exists.</exception>
    public static IReadOnlyList<string> FilesOf(string path, int revision) => RowFiles.Find(path, null, revision);

    /// <summary>Reads the prompts of <c>{"prompt"}</c> rows or of preference rows. Every row must be valid.</summary>
    /// <exception cref="DataException">A row is malformed, or there is none; the message names file and line.</exception>
    public static IEnumerable<IReadOnlyList<Turn>> ReadPrompts(string path) => ReadPrompts(path, new DataReport(), 0);

    /// <summary>The prompts of a path, each row accounted for in the report.</summary>
    /// <param name="maxMalformed">The share of rows that may be malformed.</param>
    public static IReadOnlyList<IReadOnlyList<Turn>> ReadPrompts(string path, DataReport report, double maxMalformed) =>
        [.. Read<IReadOnlyList<Turn>>(path, report, maxMalformed, RowLayouts.OfQuestions, (comparisons, _) =>
            ([.. comparisons.Select(PromptOf)], null))];

    /// <summary>As <see cref="ReadPrompts(string, DataReport, double)"/>, a prompt at a time; what is wrong with the path as a whole is
    /// said at its end.</summary>
    internal static IEnumerable<IReadOnlyList<Turn>> StreamPrompts(string path, DataReport report, double maxMalformed,
        int revision = Revisions.Latest, bool withRows = false, ColumnPaths? columns = null, bool asBefore = false) =>
        Read<IReadOnlyList<Turn>>(path, report, maxMalformed,
            (columns is null ? RowLayouts.OfPrompts(revision) : RowLayouts.By(columns, revision)) with
            {
                KeepsRows = withRows,
                ReadsAsBefore = asBefore,
            },
            (comparisons, row) =>
                ([.. comparisons.Select(c => withRows ? GraderRows.Attach(PromptOf(c), row, revision, report) : PromptOf(c))], null));

    /// <summary>As <see cref="ReadPrompts(string)"/>, each with the <c>id</c> of its JSON row where that has one.</summary>
    public static IReadOnlyList<(IReadOnlyList<Turn> Prompt, JsonElement? Id)> ReadPromptsWithIds(string path) =>
        ReadPromptsWithIds(path, new DataReport());

    /// <summary>Reads prompts with their ids, and notes ignored data in the report.</summary>
    public static IReadOnlyList<(IReadOnlyList<Turn> Prompt, JsonElement? Id)> ReadPromptsWithIds(string path, DataReport report) =>
        [.. StreamPromptsWithIds(path, report)];

    /// <summary>Streams prompts with their ids, one at a time in a single pass.</summary>
    public static IEnumerable<(IReadOnlyList<Turn> Prompt, JsonElement? Id)> StreamPromptsWithIds(string path, DataReport report) =>
        StreamQuestions(path, report, null, forGraders: false).Select(row => (row.Prompt, row.Id));

    /// <summary>Streams prompts with their ids for graders: each prompt also has its <see cref="Turn.Row"/>.</summary>
    public static IEnumerable<(IReadOnlyList<Turn> Prompt, JsonElement? Id)> StreamPromptsWithRows(string path, DataReport report) =>
        StreamQuestions(path, report, null, forGraders: true).Select(row => (row.Prompt, row.Id));

    /// <summary>Prompts that are to be answered, each with its row.</summary>
    /// <param name="isBatch">Whether a row without a prompt is given too, with its error.</param>
    internal static IEnumerable<PromptRow> StreamQuestions(string path, DataReport report, ColumnPaths? columns,
        bool forGraders, bool isBatch = false, bool isForTask = false, bool isOfEarlierTask = false)
    {
        var layouts = columns is null ? RowLayouts.OfQuestions : RowLayouts.By(columns);
        layouts = layouts with { KeepsRows = true, IsForAnswers = isBatch, IsForTask = isForTask };
        layouts = layouts with { IsOfEarlierTask = isOfEarlierTask };
        return Read<PromptRow>(path, report, 0, layouts,
            (comparisons, row) => ([.. comparisons.Select(comparison => Asked(PromptOf(comparison), row))], null),
            (row, error) => PromptRow.Of([new Turn(Role.User, "")], row) with { Error = error });

        PromptRow Asked(IReadOnlyList<Turn> prompt, SourceRow row)
        {
            if (isBatch && string.IsNullOrWhiteSpace(prompt[^1].Content))
                report.Note("the prompt is an empty text, which the model answers as it stands", row.Place);
            prompt = forGraders ? GraderRows.Attach(prompt, row, Revisions.Latest, report) : prompt;
            return PromptRow.Of(prompt, row);
        }
    }

    /// <summary>Reads a dialogue in the form that rows use: a list of <c>{role, content}</c>.</summary>
    /// <exception cref="KeyNotFoundException">The value is not a dialogue, or is empty; the message says why.</exception>
    public static IReadOnlyList<Turn> ReadDialogue(JsonElement turns) => RowTurns.WithTools(turns) is { Count: > 0 } read ? read
        : throw new KeyNotFoundException("a dialogue has at least one turn");

    /// <summary>Reads prompts with their answers: rows <c>{"prompt", "answer"}</c>, or the output of the console's <c>submit</c>. Every row
    /// must be valid.</summary>
    /// <exception cref="DataException">A row is malformed, or there is none; the message names file and line.</exception>
    public static IReadOnlyList<GivenAnswer> ReadAnswers(string path) =>
        ReadRows(path, AnswerRows.IsAnswered, AnswerRows.Read);

    /// <summary>The pairs of a path, each row accounted for in the report. Large data is not held in memory: a pair is read again whenever
    /// it is asked for.</summary>
    /// <param name="seed">Draws the rejected response where a layout has several.</param>
    /// <param name="maxMalformed">The share of rows that may be malformed.</param>
    /// <param name="columns">The columns of prompt and responses, for rows in an unknown layout.</param>
    /// <exception cref="DataException">Too many rows are malformed, or there is none; the message names file and line.</exception>
    public static IReadOnlyList<PreferenceExample> ReadPairs(string path, ulong seed = 0, DataReport? report = null,
        double maxMalformed = 0, ColumnPaths? columns = null) =>
        SpilledRows.Pairs(StreamPairs(path, seed, report ?? new DataReport(), maxMalformed, columns));

    /// <summary>Like <see cref="ReadPairs"/>, but streams the pairs once. Errors about the whole path are thrown last.</summary>
    public static IEnumerable<PreferenceExample> StreamPairs(string path, ulong seed, DataReport report, double maxMalformed,
        ColumnPaths? columns = null, int revision = Revisions.Latest) =>
        StreamPairs(path, seed, report, maxMalformed, columns, revision, withRows: false);

    internal static IEnumerable<PreferenceExample> StreamPairs(string path, ulong seed, DataReport report, double maxMalformed,
        ColumnPaths? columns, int revision, bool withRows, bool asBefore = false) =>
        StreamPairs(path, seed, report, maxMalformed,
            RowLayouts.By(columns, revision) with { KeepsRows = withRows, ReadsAsBefore = asBefore });

    private static IEnumerable<PreferenceExample> StreamPairs(string path, ulong seed, DataReport report,
        double maxMalformed, RowLayouts layouts) =>
        Read(path, report, maxMalformed, layouts, (comparisons, row) =>
        {
            var random = Draws(seed, row.CleanNumber);
            var made = comparisons.Select(c => c.Pairs(random)).Select(m =>
                m with { Skipped = m.Skipped ?? m.Pairs.Select(RowComparison.Problem).FirstOrDefault(p => p is not null) }).ToList();
            List<PreferenceExample> pairs = [.. made.Where(m => m.Skipped is null).SelectMany(m => m.Pairs)
                .Select(pair => layouts.KeepsRows
                    ? pair with { Prompt = GraderRows.Attach(pair.Prompt, row, layouts.Revision, report) } : pair)];
            if (pairs is [{ IsAnswer: true } one]
                && Corrections.AuthorOf(row.Value!.Value, one.Chosen) == Authorship.Unchecked)
                return (new List<PreferenceExample>(), "a model's unchecked answer");
            return (pairs, pairs.Count > 0 ? null : made.Select(m => m.Skipped).FirstOrDefault() ?? "no responses to compare");
        });

    /// <summary>Reads single answers in the known layouts.</summary>
    internal static IEnumerable<PromptRow> StreamExamples(string path, DataReport report, double maxMalformed,
        RowLayouts layouts) =>
        Read<PromptRow>(path, report, maxMalformed, layouts, (comparisons, row) =>
        {
            var made = comparisons.Select(comparison => comparison.Pairs(Draws(0, row.CleanNumber))).ToList();
            List<PromptRow> rows = [.. made.SelectMany(each => each.Pairs).Select(pair => pair.ChosenCalls is null
                ? new PromptRow(GraderRows.Attach(pair.Prompt, row, Revisions.Latest, report), row.Original!.Value)
                { Given = pair.Chosen.Trim() is [_, ..] answer ? answer : null, Place = row.Place }
                : throw new KeyNotFoundException("the answer calls a tool, which only 'train sft-lora' teaches"))];
            return (rows, rows.Count > 0 ? null : made.Select(each => each.Skipped).FirstOrDefault() ?? "no answer");
        });

    /// <summary>Reads rows of JSON or JSON Lines in a custom layout. Every row must be valid.</summary>
    /// <param name="read">Parses a row, and throws a <see cref="FormatException"/> if the row is invalid.</param>
    /// <exception cref="DataException">A row is malformed, or there is none; the message names file and line.</exception>
    public static IReadOnlyList<T> ReadRows<T>(string path, Func<JsonElement, T> read)
        where T : class => ReadRows(path, _ => true, read);

    private static List<T> ReadRows<T>(string path, Func<JsonElement, bool> isWanted, Func<JsonElement, T> read)
        where T : class
    {
        List<T> rows = [.. RowFiles.DataOf(path, RowLayouts.Known).Where(row => row.Value is not { } json || isWanted(json))
            .Select(row => Understood(row, read, out var problem) ?? throw new DataException($"{row.Place}: {problem}"))];
        return rows.Count > 0 ? rows : throw new DataException($"{path}: holds no rows");
    }

    /// <summary>Whether a path's first rows all have a prompt, and none of them a response in a known layout.</summary>
    /// <param name="responses">The columns that show that responses were meant, if not the usual ones.</param>
    internal static bool HoldsOnlyPrompts(string path, int revision, bool asBefore = false, string[]? responses = null)
    {
        var layouts = RowLayouts.OfPrompts(revision) with { ReadsAsBefore = asBefore };
        List<SourceRow> first;
        try
        {
            first = [.. RowFiles.DataOf(path, layouts).Take(RowsLookedAt)];
        }
        catch (DataException)
        {
            // The reader of pairs says what is wrong, with its own advice.
            return false;
        }
        bool IsPrompt(JsonElement row) => layouts.Of(row) == KnownLayouts.Prompts
            && (row.Has("prompt") || row.Has("instruction") || KnownLayouts.OpenDialogue(row) is not null
                || layouts.HasEmptyPrompt(row))
            && !Array.Exists(responses ?? ["chosen", "rejected", "completion", "output"], key => row.Has(key));
        // Rows that cannot be read at all are reported by whoever reads them.
        var verdicts = first.Select(row => Understood(row, json => Tuple.Create(IsPrompt(layouts.Normalize(json, _ => { }))), out _))
            .OfType<Tuple<bool>>().ToList();
        return verdicts.Count > 0 && verdicts.TrueForAll(verdict => verdict.Item1);
    }

    /// <summary>Draws among a row's responses.</summary>
    internal static CounterRandom Draws(ulong seed, long row) => new(Seeds.Derive(Seeds.Derive(seed, "rejected"), row));

    private static IReadOnlyList<Turn> PromptOf(RowComparison row) =>
        row.Prompt is [.., { Role: Role.User }] ? row.Prompt : throw new KeyNotFoundException("a prompt ends with a user's turn");

    private static IEnumerable<T> Read<T>(string path, DataReport report, double maxMalformed, RowLayouts layouts,
        Func<IEnumerable<RowComparison>, SourceRow, (IReadOnlyList<T>, string?)> read,
        Func<SourceRow, string, T>? unanswered = null)
    {
        var before = report.Read;
        var gathered = new GatheredRows();
        var unseenSystem = layouts.Named?.System;
        var files = RowFiles.Find(path, report, layouts.Revision);
        foreach (var source in files.SelectMany(file => RowFiles.Read(file, layouts, what => report.Note(what, file))))
        {
            void Note(string what) => report.Note(what, source.Place);
            var row = Understood(source, json => source with { Value = layouts.Normalize(json, Note) }, out var problem)
                ?? source with { Value = null, Problem = problem };
            var layout = Understood(row, layouts.Of, out problem);
            if (KnownLayouts.Answers.Contains(layout))
                foreach (var column in JudgedAnswers.Unread(row.Value!.Value))
                    Note($"the column \"{column}\" is not read, and the answer is learned whatever it says; "
                        + "\"label\": false marks a bad one");
            if (unseenSystem is not null && NamedColumns.Has(row.Value.GetValueOrDefault(), unseenSystem))
                unseenSystem = null;
            if (source.Skipped is { } reason)
                report.Skip(reason, row.Place);
            else if (UnusableRows.ReasonFor(row, layouts, layout, Note) is { } unusable)
            {
                report.Skip(unusable, row.Place);
                if (layouts.IsForAnswers)
                    yield return unanswered!(row, unusable);
            }
            else if (layouts.IsForAnswers && row.Value is { } value && layouts.HasEmptyPrompt(value)
                && (layout is null || Understood(row, json => layouts.Read(layout, [json], _ => { }), out _) is null))
            {
                report.Skip(EmptyPrompt, row.Place);
                yield return unanswered!(row, EmptyPrompt);
            }
            else if (layout is null)
                report.Refuse(problem!, row.Place);
            else if (layout.Together is not null)
                gathered.Add(layout, row, Understood(row, layouts.SystemOf, out _) ?? "");
            else
                foreach (var item in Items(layouts, layout, [row], report, read))
                    yield return item;
            report.CheckSoFar(maxMalformed);
        }
        foreach (var (layout, rows) in gathered.GroupsFor(layouts))
        {
            if (layouts.IsForAnswers && rows.Count > 1)
                report.Note($"rows of {layout.Name} with the same prompt get one answer; --columns prompt=NAME gives each its own",
                    rows[0].Place);
            foreach (var item in Items(layouts, layout, rows, report, read))
                yield return item;
            report.CheckSoFar(maxMalformed);
        }
        if (report.Read == before)
            throw new DataException($"{path}: holds no rows");
        report.Check(maxMalformed);
        if (unseenSystem is null)
            yield break;
        var lack = $"there is no column \"{unseenSystem}\" of texts: system= names the column of the system message";
        report.Note(layouts.Rules.RequiresNamedColumns ? throw new DataException($"{path}: {lack}") : lack, path);
    }

    // Rows that belong together are kept or left out together.
    private static IReadOnlyList<T> Items<T>(RowLayouts layouts, RowLayout layout, IReadOnlyList<SourceRow> rows, DataReport report,
        Func<IEnumerable<RowComparison>, SourceRow, (IReadOnlyList<T>, string?)> read)
    {
        string? skipped = null;
        var found = Understood(rows[0], _ =>
        {
            var comparisons = layouts.Read(layout, [.. rows.Select(r => r.Value!.Value)], what => report.Note(what, rows[0].Place));
            (var items, skipped) = read(comparisons, rows[0]);
            return items;
        }, out var problem);
        foreach (var row in rows)
            if (found is null)
                report.Refuse(problem!, row.Place);
            else if (skipped is not null)
                report.Skip(skipped, row.Place);
            else
                report.Keep();
        return found ?? [];
    }

    // Null where the row cannot be read, and then the problem says why.
    private static T? Understood<T>(SourceRow row, Func<JsonElement, T> read, out string? problem)
        where T : class
    {
        problem = row.Problem;
        try
        {
            return row.Value is { } value ? read(value) : null;
        }
        // InvalidOperationException: a text that is not UTF-8
        catch (Exception e) when (e is InvalidOperationException or KeyNotFoundException or FormatException)
        {
            problem = e.InnerException is DecoderFallbackException ? $"the row {RowFiles.NotUtf8}" : e.Message;
            return null;
        }
    }
}
