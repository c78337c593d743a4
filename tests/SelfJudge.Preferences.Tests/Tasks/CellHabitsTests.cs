using SelfJudge.Preferences.Faithfulness;
using SelfJudge.Preferences.Records;
using SelfJudge.Preferences.Tasks;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Preferences.Tests.Tasks;

public sealed class CellHabitsTests
{
    private const string Rose = "name: Nimbus; plant: rose; colour: pink; height: 60 cm; fragrant: no";

    private static readonly CellHabits OfPlants = CellHabits.Fit(PlantSheet.Task.Format, PlantSheet.Texts);

    public static MatrixTheoryData<string, int> Sheets => new(Trade.All.Keys, [1, 2, 3]);

    [SlowTheory, MemberData(nameof(Sheets))]
    public void Changing_any_stated_value_raises_the_cost(string name, int seed)
    {
        var trade = Trade.All[name];
        var judge = trade.Judge(seed);
        var random = new Random(100 + seed);
        for (var wording = 0; wording < 20; wording++)
        {
            var row = trade.Draw(random);
            var right = trade.Write(row, wording);
            Assert.True(Serious(judge, right) is null, $"{right.Text} {Serious(judge, right)}");
            var changed = from column in trade.Columns.Index()
                          from value in Enumerable.Range(0, column.Item.Choices.Count)
                          select trade.Write([.. row[..column.Index], value, .. row[(column.Index + 1)..]], wording);
            foreach (var wrong in changed.Select(other => right with { Text = other.Text }).Except([right]))
                Assert.True(Serious(judge, wrong) is not null && Cost(wrong) > Cost(right) + 1,
                    $"{wrong.Text} passes for {right.Text}");
        }

        double Cost(RowText text) => judge.FaultsOf(text).Sum(new FaithfulnessRecipe().CostOf);
    }

    [Theory]
    [InlineData("weather", "low: -12; rain: 4.7", "It cooled to −12 degrees. There were 4,70 mm of rain.", null)]
    [InlineData("weather", "high: +3; rain: .5", "It warmed to 3.0 degrees. There were 0.5 mm of rain.", null)]
    [InlineData("weather", "low: 3; high: 21", "It cooled to 21 degrees. It warmed to 3 degrees.", "wrong: high")]
    [InlineData("weather", "low: -12; high: 5", "It cooled to 12 degrees. It warmed to -5 degrees.", "missing: low")]
    [InlineData("weather", "country: Mali; rain: 4", "Malta got 4 mm of rain.", "missing: country")]
    [InlineData("boxes", "size: 40 x 55; lining: cork", "It is 40×55 cm and lined with corks.", null)]
    [InlineData("headphones", "works with: iOS", "It is not with iOS.", "wrong: works with in “is not with iOS”")]
    [InlineData("headphones", "battery rating: good", "It is good.", "missing: battery rating in “is good”")]
    [InlineData("headphones", "battery rating: good; sound rating: poor", "It has poor battery life and good sound.",
        "wrong: sound rating")]
    [InlineData("headphones", "isFoldable: N; waterproof: yes", "It is not foldable and waterproof.", "wrong: water")]
    [InlineData("headphones", "isFoldable: N; waterproof: no", "It is not foldable and waterproof.", "wrong: water")]
    [InlineData("headphones", "isFoldable: false; waterproof: yes", "It is not foldable. It is waterproof.", null)]
    public void A_value_counts_in_any_spelling_but_only_with_its_meaning(string trade, string row, string text,
        string? note)
    {
        var judge = Trade.All[trade].Judge();
        Assert.StartsWith(note ?? "nothing", Serious(judge, new(judge.Format.Read(row), text)) ?? "nothing");
    }

    [Theory]
    [InlineData("Nimbus is a pink rose. It grows to 60 cm and is not fragrant.", null)]
    [InlineData("Nimbus is a pink rose. It grows to 60cm and has no fragrance.", null)]
    [InlineData("Nimbus is a rose. It grows to 60 cm and is not fragrant.", "missing: colour")]
    [InlineData("Nimbus is a pink rose. It grows to 60 cm.", "missing: fragrant")]
    [InlineData("Nimbus is a fragrant pink rose. It grows to 60 cm.", "wrong: fragrant in “a fragrant pink”")]
    [InlineData("Nimbus is a rose of 60 cm. It is not pink and is not fragrant.", "wrong: colour in “is not pink and”")]
    [InlineData("Nimbus is a pink rose for pots. It grows to 60 cm and is not fragrant.", "not in the row: “for pots”")]
    [InlineData("Nimbus is a pink rose of 60 cm with 2.5 mm thorns. It is not fragrant.",
        "not in the row: “with 2.5 mm thorns”")]
    [InlineData("Nimbus is a pink rose rose. It grows to 60 cm and is not fragrant.", "repeated: “rose rose”")]
    public void A_note_names_the_column_and_quotes_the_phrase(string text, string? note) =>
        Assert.Equal(note, Serious(OfPlants, new(OfPlants.Format.Read(Rose), text)));

    [Theory]
    [InlineData("no", "It is red. It has no lock or lid.", false)]
    [InlineData("yes", "It is red. It has no lock or lid.", true)]
    [InlineData("yes", "It has no lock, but has a lid and is red.", false)]
    [InlineData("yes", "It has a lid. It has no lock inside or a red paint.", true)]
    public void A_negation_reaches_as_far_as_in_the_examples(string lid, string text, bool isWrong)
    {
        var format = new RecordFormat(["colour", "lock", "lid"]);
        RowText[] examples =
        [
            new(format.Read("colour: red; lock: no; lid: no"), "It is red. It has no lock or lid."),
            new(format.Read("colour: blue; lock: no; lid: yes"), "It is blue. It has no lock, but has a lid."),
            new(format.Read("colour: grey; lock: yes; lid: yes"), "It is grey. It has a lock and a lid."),
        ];
        var faults = CellHabits.Fit(format, [.. examples, .. examples])
            .FaultsOf($"colour: red; lock: no; lid: {lid}", text);
        Assert.Equal(isWrong, faults.Exists(fault => fault.Kind == FaultKind.Contradicted));
    }

    [Fact]
    public void A_copy_of_the_record_is_no_text() =>
        Assert.Contains(OfPlants.FaultsOf(Rose, Rose), fault => fault.Kind == FaultKind.Copied);

    [Theory]
    [InlineData(":", 'a', 'A')]
    [InlineData("", 'а', 'А')]
    public void Colons_in_headers_and_another_alphabet_give_the_same_faults(string suffix, char small, char capital)
    {
        var examples = PlantSheet.Texts.ConvertAll(Changed);
        var judge = CellHabits.Fit(new([.. PlantSheet.Task.From.Select(name => Shifted(name) + suffix)]), examples);
        foreach (var mixed in PlantSheet.Texts.Zip(PlantSheet.Texts.Skip(1), (a, b) => a with { Text = b.Text }))
            Assert.Equal(OfPlants.FaultsOf(mixed).Select(fault => (fault.Kind, fault.Certainty)),
                judge.FaultsOf(judge.Format.Write(Changed(mixed).Cells), Shifted(mixed.Text))
                    .Select(fault => (fault.Kind, fault.Certainty)));

        RowText Changed(RowText text) => new(
            [.. text.Cells.Select(cell =>
                cell with { Column = Shifted(cell.Column) + suffix, Value = Shifted(cell.Value) })],
            Shifted(text.Text));

        string Shifted(string text) => string.Concat(text.Select(c => !char.IsAsciiLetter(c) ? c
            : (char)(char.IsLower(c) ? c - 'a' + small : c - 'A' + capital)));
    }

    [Fact]
    public void A_stored_judge_finds_the_same_faults()
    {
        var judge = new FaithfulnessScore(new(), null) { Cells = OfPlants };
        var stored = TaskCard.FromJson(new TaskCard(PlantSheet.Task, new(), judge, null, null).ToJson()).Judge;
        Assert.All(PlantSheet.Texts, example =>
            Assert.Equal(judge.FaultsOf(Rose, example.Text, false), stored.FaultsOf(Rose, example.Text, false)));
    }

    [Fact]
    public void No_text_or_row_makes_the_judge_fail()
    {
        string[] pieces =
            ["pink", "not", "fragrant", ".", ",", " ", " ", "\n", "-", "60", "<p>", "&nbsp;", "[", "🌹", "赤",
            "\ud83c", "\ufffe", "A+", "; ", "colour: ", "&#0;", "$", "^", "{", "'", ")"];
        var random = new Random(1);
        var texts = Enumerable.Range(0, 400).Select(_ => new RowText(OfPlants.Format.Read(Any()), Any())).ToList();
        foreach (var judge in new[] { OfPlants, CellHabits.Fit(OfPlants.Format, texts[..100]) })
            Assert.All(texts.SelectMany(judge.FaultsOf), fault => Assert.InRange(fault.Certainty, 0, 1));

        string Any() => string.Concat(random.GetItems(pieces, random.Next(12)));
    }

    private static string? Serious(CellHabits judge, RowText text) =>
        FaithfulnessScore.Describe(judge.FaultsOf(text).Where(fault => fault.IsSerious));
}
