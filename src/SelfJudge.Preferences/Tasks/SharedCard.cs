using SelfJudge.Preferences.Faithfulness;
using SelfJudge.Preferences.Records;
using SelfJudge.Preferences.Rewriting;

namespace SelfJudge.Preferences.Tasks;

/// <summary>
/// A task's card without its examples, and without any word or phrase that only one or two of them have. Each part is
/// built anew from what it may keep, so that a field which is added later stays at home until it is named here.
/// </summary>
internal sealed class SharedCard(CommonTerms common, IReadOnlyList<string> columns)
{
    public static TaskCard Of(TaskCard card, IReadOnlyList<DraftExample> examples)
    {
        var format = card.Task.Format;
        var lexicon = card.Judge.Cells?.Lexicon ?? card.Grounding?.Lexicon;
        var shared = new SharedCard(new(examples, format, lexicon), format.Columns);
        var judge = new FaithfulnessScore(card.Judge.Weights, null)
        {
            Cells = card.Judge.Cells is { } cells ? shared.Of(cells) : null,
        };
        var uses = examples.Distinct().ToLookup(example => example.Answer);
        var labels = card.Labels?.Where(label => uses[label].Count() >= CommonTerms.FewestExamples).ToArray();
        var familiar = card.Familiar is null ? null
            : shared.Of(card.Familiar, [.. examples.TakeLast(200).Select(example => format.Read(example.Input))]);
        return new(Of(card.Task), card.Sampling, judge, labels, card.Schema, familiar)
        {
            IsShared = true,
            TournamentDoubt = card.TournamentDoubt,
            MostCellsOfWhole = card.MostCellsOfWhole,
            Grounding = card.Grounding is null ? null : shared.Of(card.Grounding),
        };
    }

    private static TaskRecipe Of(TaskRecipe task) => new()
    {
        Fill = task.Fill,
        From = task.From,
        Ignored = task.Ignored,
        Needs = task.Needs,
        VariantKey = task.VariantKey,
        Placeholders = task.Placeholders,
        System = task.System,
        Answers = task.Answers,
        ExactRecords = task.ExactRecords,
        Rewrite = task.Rewrite,
        Unsupported = task.Unsupported,
    };

    // No token is spelled so.
    private static string Nameless(int number) => $"?{number}";

    // With fewer known words, more of every input is new, so the limit is measured again.
    private FamiliarInputs Of(FamiliarInputs familiar, List<List<Cell>> inputs)
    {
        var stems = common.Of(familiar.Stems, stem => stem == "0" || common.Has(stem));
        var inOthers = common.Of(stems, stem => stem == "0" || common.ExamplesWith(stem) > CommonTerms.FewestExamples);
        var limit = familiar.MostNew;
        while (inputs.Count(new FamiliarInputs(inOthers, limit).IsUnlike) > 0.02 * inputs.Count)
            limit += 0.02;
        return new(stems, limit);
    }

    private Grounding Of(Grounding grounding) =>
        new(Of(grounding.Lexicon), common.Of(grounding.Stock), common.Of(grounding.Usual), grounding.CapitalsAreNames);

    private CellHabits Of(CellHabits habits)
    {
        var coverage = ByColumn(habits.Columns, (_, column) => Of(column));
        var (targets, carriers, breakers) = habits.Negation;
        var negation = new Negation(common.Of(targets), common.Of(carriers), common.Of(breakers))
        {
            Contrasts = common.Of(habits.Negation.Contrasts),
        };
        var vocabulary = new Vocabulary(common.Of(habits.Vocabulary.Stating), common.Of(habits.Vocabulary.Wording));
        var rhythm = new Rhythm(habits.Rhythm.CellsOfSentence, habits.Rhythm.Echoing);
        return new(habits.Format, Of(habits.Lexicon), coverage, negation, vocabulary, Of(habits.Frames),
            Of(habits.Phrasing), Of(habits.Collocations), rhythm, habits.QuotesRows)
        {
            Spelling = new(ByColumn(habits.Spelling.Variants, (_, words) => common.Of(words))),
            Sentences = habits.Sentences is null ? null : Of(habits.Sentences),
        };
    }

    // In a free prompt, any words before a colon pass for a column's name.
    private bool IsNamed(string column) => column == "" || columns.Contains(column) || common.Has(column);

    private Dictionary<string, T> ByColumn<T>(Dictionary<string, T> all, Func<string, T, T> shared) =>
        all.Keys.Where(IsNamed).ToDictionary(column => column, column => shared(column, all[column]));

    private SentencePatterns Of(SentencePatterns sentences) => new(
        [.. from pattern in sentences.Patterns
            where pattern.Columns.All(IsNamed)
            select new SentencePattern(pattern.Columns, pattern.Denied, pattern.Count)],
        sentences.Order.FindAll(IsNamed), sentences.Subject, sentences.Space);

    private Coverage Of(Coverage column) =>
        new(column.Kept, common.Of(column.Exceptions), column.Orders, column.StaysWhole);

    private Lexicon Of(Lexicon lexicon) =>
        new(lexicon.GroupMark, common.Of(lexicon.Common), ByColumn(lexicon.Columns, (_, words) => Of(words)));

    private ColumnWords Of(ColumnWords words) => new()
    {
        Known = common.Of(words.Known),
        Inflects = words.Inflects,
        Names = words.Names,
        Truths = common.Of(words.Truths, value => ColumnWords.UsualTruth(value) is not null || common.HasText(value)),
        Synonyms = common.Of(words.Synonyms, word => word is ColumnWords.Yes or ColumnWords.No || common.Has(word))
            .ToDictionary(word => word.Key, word => word.Value.FindAll(common.Has)),
        Neighbours = common.Of(words.Neighbours, place => common.Has(place.Split(' ', 2)[1])),
    };

    private Frames Of(Frames frames)
    {
        var places = common.Of(frames.Places, IsCommon).ToDictionary(p => p.Key, p => common.Of(p.Value, IsNamed));
        var cues = ByColumn(frames.Cues, (column, stems) =>
            common.Of(stems, stem => common.Has(stem) || Token.OfHeader(column).Exists(word => word.Stem == stem)));
        var bare = ByColumn(frames.Bare, (_, sides) => common.Of(sides, IsCommon));
        return new(places, cues, bare, common.Of(frames.Explained, IsNamed));

        bool IsCommon(string place) => place.Trim('_', ' ') is var words && (words == "" || common.Has(words));
    }

    // The judge allows a new neighbour where the examples have many rare ones. So their counts stay, without names.
    private PhraseCounts Of(PhraseCounts counts)
    {
        var phrases = common.Of(counts.Phrases);
        var rare = counts.Phrases.Where(phrase => !common.Has(phrase.Key)).OrderBy(phrase => phrase.Value).ToList();
        AddNameless(phrase => phrase[..phrase.LastIndexOf(' ')], (known, other) => $"{known} {other}");
        AddNameless(phrase => phrase[(phrase.IndexOf(' ') + 1)..], (known, other) => $"{other} {known}");
        return new(phrases);

        void AddNameless(Func<string, string> partOf, Func<string, string, string> joined)
        {
            var byPart = rare.ToLookup(phrase => partOf(phrase.Key), phrase => phrase.Value);
            foreach (var part in common.Of(byPart.Select(same => same.Key)))
                foreach (var (number, count) in byPart[part].Index())
                    phrases[joined(part, Nameless(number))] = count;
        }
    }

    private Collocations Of(Collocations collocations)
    {
        Dictionary<string, Dictionary<string, int>> kept = [];
        foreach (var (context, values) in common.Of(collocations.Values))
        {
            var named = common.Of(values, common.HasText);
            // Without one of its usual values, a word would seem not to suit that value.
            if (!named.Keys.All(value => common.HasText(Spelled(context, value))))
                continue;
            var rare = values.Keys.Except(named.Keys).Select(value => values[value]).Order().ToList();
            foreach (var (number, count) in rare.Index())
                named[Nameless(number)] = count;
            kept[context] = named;
        }
        return new(kept);

        static string Spelled(string context, string value) =>
            string.Join(' ', context.Split(' ').Select(key => key is ['[', _, ..] ? value : key));
    }
}
