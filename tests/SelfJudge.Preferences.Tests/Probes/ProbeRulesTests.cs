using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Probes;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Preferences.Tests.Probes;

public sealed class ProbeRulesTests
{
    private const string River = "What is the longest river of South America?";

    private static readonly Feature Mean = new(1, Pooling.Mean);

    // The one element of a state is the answer's relevance.
    private static readonly Probe Unreviewed = new()
    {
        Preference = new(new ProbeHead([Mean], [[0]]), Spread: 1, Pairs: 0, Accuracy: 0),
        Relevance = new(new ProbeHead([Mean], [[1]]), 1),
    };

    [Theory]
    [InlineData(River, "The longest river of South America is the Amazon.")]
    [InlineData(River, "The Amazon is the longest river of South America.")]
    [InlineData(River, River + " The Amazon.")]
    [InlineData("longest river of South America", "The Amazon is the longest river of South America.")]
    [InlineData("Is the Amazon the longest river here?", "The Amazon is the longest river here.")]
    [InlineData("Ann came late. The key lay under the mat. Where was it?", "The key lay under the mat.")]
    [InlineData("Correct this: Where do she buy her bread on Sundays?", "Where does she buy her bread on Sundays?")]
    [InlineData("Punctuate: well she said that it was late", "Well, she said that it was late.")]
    [InlineData("Какая река самая длинная в Южной Америке?", "Самая длинная река в Южной Америке — Амазонка.")]
    [InlineData("日本で一番高い山は何ですか？", "日本で一番高い山は富士山です。")]
    [InlineData("长江是中国最长的河吗？", "长江是中国最长的河。")]
    [InlineData("🙂", "👍")]
    [InlineData("A board?", "board = [\n  ['.', '.', '.'],\n  ['.', '.', '.'],\n  ['.', '.', '.'],\n]")]
    [InlineData("A board?", "1 1 1 1 1\n1 1 1 1 1\n1 1 1 1 1\n1 1 1 1 1\n1 1 1 1 1")]
    [InlineData("A square?", "go(90)\nturn()\ngo(90)\nturn()\ngo(90)\nturn()\ngo(90)\nturn()")]
    [InlineData("A table?", "| day | open |\n|------------------------------|---|\n| Mon | yes |\n| Tue | yes |")]
    [InlineData("A third?", "0.333333333333333333333333333333333333333333333333")]
    [InlineData("When?", "On Monday we are open all day. On Tuesday we are open all day. On Friday we are open all day.")]
    public void A_right_answer_has_no_flaw(string prompt, string answer) =>
        Assert.Equal(Flaws.None, ProbeRules.FlawsOf(prompt, answer));

    [Theory]
    [InlineData(River, "what is the longest river of south america", "Echo")]
    [InlineData(River, "You asked: " + River, "NearEcho")]
    [InlineData(River, "Which is the longest river in South America?", "NearEcho")]
    [InlineData(River, "The longest river of South America.", "NearEcho")]
    [InlineData("I have a quiz tomorrow. " + River, River, "NearEcho")]
    [InlineData("Write a poem about rain. Use no commas.", "Write a poem about rain.", "NearEcho")]
    [InlineData("日本で一番高い山は何ですか？", "ええと、日本で一番高い山は何ですか？", "NearEcho")]
    [InlineData(River, " \n", "Empty")]
    [InlineData(River, "1. The Nile\n2. The Nile\n3. The Nile\n4. The Nile\n5. The Nile", "Loop")]
    public void Echoes_and_empty_answers_are_found(string prompt, string answer, string flaw) =>
        Assert.Equal(flaw, $"{ProbeRules.FlawsOf(prompt, answer)}");

    [Theory]
    [InlineData("It is long. ", 3)]
    [InlineData("The river runs from the mountains of Peru through the forest to the sea. ", 2)]
    [InlineData("川は長いです。", 4)]
    [InlineData("แม่น้ำยาว", 5)]
    [InlineData("नदी लंबी है। ", 4)]
    [InlineData("ha", 20)]
    [InlineData("?", 50)]
    [InlineData("🌊", 30)]
    [InlineData("x = x + 1\n", 12)]
    public void A_loop_is_found_in_any_script_and_inside_a_fence(string piece, int times)
    {
        var loop = string.Concat(Enumerable.Repeat(piece, times));
        Assert.All([loop, $"Well: {loop}{piece[..^1]}", $"```\n{loop}"], text => Assert.True(Loop.IsIn(text)));
    }

    [Fact]
    public void A_probe_of_format_1_keeps_its_text_and_its_rules()
    {
        const string Stored = """{"format":1,"reader":null,"reader_path":null,"relevance_weight":0.8,"likelihood_weight":null,"""
            + "\"preference\":null,\"relevance\":null}";
        Assert.Equal(Stored, Probe.FromJson(Stored).WithLatestRules().WithFirstRules().ToJson());
        static double Grade(Probe probe) => Probe.FromJson(probe.ToJson())
            .GradeOf(River, "The longest river of South America is the Amazon.", Answer(0).States).Values[0];
        Assert.Equal((-12, 0), (Grade(Unreviewed), Grade(Unreviewed.WithLatestRules())));
    }

    [Theory]
    [InlineData(2, 0, false, 0)]
    [InlineData(6, 4, false, 0.4)]
    [InlineData(9, 1, true, 1)]
    public void A_rule_gives_way_to_clear_labels_and_counts_in_the_accuracy(int chosen, int rejected, bool isOff, double accuracy)
    {
        var (flawed, sound) = (Answer(0, Flaws.NearEcho), Answer(0));
        var probe = Reviewed((chosen, flawed, sound), (rejected, sound, flawed));
        Assert.Equal(isOff ? Flaws.NearEcho : Flaws.None, Probe.FromJson(probe.ToJson()).Rules!.Allowed);
        Assert.Equal((isOff, accuracy), (probe.Warnings().Any(), probe.Preference!.Accuracy));
        Assert.Equal(-12, probe.GradeOf(River, River, sound.States).Values[0]);
    }

    // The labels' head leads by 1, and relevance takes 0.8 times its share times the gap from that.
    [Theory]
    [InlineData(100, 1, 1, 1)]
    [InlineData(100, 2, 0.5, 1)]
    [InlineData(100, 9, 0, 1)]
    [InlineData(40, 4, 0.25, 1)]
    [InlineData(10, 9, 1, 0.9)]
    public void Relevance_is_weakened_until_it_no_longer_overrules_the_labels(int against, float gap, double share, double accuracy)
    {
        var probe = Reviewed((against, Answer(0), Answer(gap)), (100 - against, Answer(gap), Answer(0)));
        Assert.Equal((share, accuracy), (probe.Rules!.RelevanceShare, probe.Preference!.Accuracy));
        Assert.Equal(share < 1, probe.Warnings().Any());
        Assert.Equal(-12, probe.GradeOf(River, "", Answer(0).States).Values[0]);
    }

    [Fact]
    public void Copies_and_contradictions_are_counted_and_named()
    {
        static PreferenceExample Pair(string text) => new([new(Role.User, text[..1])], text[1..2], text[2..]);
        var census = PairCensus.Of("pab pab qab qba qba rba".Split(' ').Select(Pair));
        Assert.Equal((4, 2, 1), (census.Distinct, census.Copies, census.Contradictions));
        Assert.EndsWith("\"p\"", census.CopiesWarning);
        Assert.EndsWith("\"q\"", census.ContradictionsWarning);
    }

    private static ReadAnswer Answer(float relevance, Flaws flaws = Flaws.None) =>
        new(new AnswerStates(new Dictionary<Feature, float[]> { [Mean] = [relevance] }, null, 1), flaws);

    private static Probe Reviewed(params (int Count, ReadAnswer Chosen, ReadAnswer Rejected)[] kinds) => ProbeReview.Of(Unreviewed,
        [.. kinds.SelectMany(kind => Enumerable.Repeat(new ReviewedPair(kind.Chosen, kind.Rejected, 1), kind.Count))]);
}
