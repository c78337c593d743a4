using SelfJudge.Preferences.Data.Tasks;
using SelfJudge.Preferences.Faithfulness;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Records;
using SelfJudge.Preferences.Rewriting;
using SelfJudge.Preferences.Settings;
using SelfJudge.Preferences.Templates;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Preferences.Tests.Tasks;

public sealed class RewritingTests
{
    private static readonly CellHabits Habits = WithSentences(PlantSheet.Texts);

    private static readonly List<Cell> Row = Habits.Format.Read(
        "name: Nimbus; plant: rose; colour: pink; season: autumn; height: 60 cm; light: full sun; fragrant: no");

    [Fact]
    public void An_example_is_cut_into_sentences_with_their_cells_in_their_order()
    {
        var example = new RowText([new("name", "Dr. No"), .. Row[1..]],
            "Dr. No is a pink rose. It grows to 60 cm in full sun. It is not fragrant, but blooms in autumn.");
        Assert.Equal(
            ["name: Dr. No; colour: pink; plant: rose", "height: 60 cm; light: full sun",
                "fragrant: no; season: autumn"],
            ExampleSentences.Of(Habits, [example], "name").Select(sentence => RecordFormat.Plain(sentence.Cells)));
    }

    [Fact]
    public void Examples_of_one_sentence_cannot_be_cut() =>
        Assert.Null(WithSentences(PlantSheet.Texts.FindAll(example => !example.Text.Contains(". "))).Sentences);

    [Fact]
    public void Varied_texts_state_their_new_values_and_keep_their_articles()
    {
        var varied = Curriculum.Of(Habits, PlantSheet.Texts, [[new("name", "Blue Danube")]], seed: 1);
        Assert.Contains(varied, text => text.Text.Contains("Blue Danube"));
        Assert.All(varied, text => Assert.DoesNotMatch(@"\ba [aeiou]|\ban [b-df-hj-np-tv-z]|in bees", text.Text));
        foreach (var text in varied)
            Assert.All(text.Cells.Where(cell => cell.Column != "fragrant"),
                cell => Assert.Contains(cell.Value, text.Text, StringComparison.OrdinalIgnoreCase));
    }

    [Fact]
    public void No_value_of_a_held_out_example_is_learned()
    {
        using var folder = new TemporaryFolder();
        var file = Path.Combine(folder.Path, "boxes.csv");
        File.WriteAllLines(file, ["number,weight,text",
            .. Enumerable.Range(1000, 40).Select(n => $"{n},{n % 7},Box {n} is here. It weighs {n % 7} kg.")]);
        var data = new ExampleData(new Recipe
        {
            Name = "boxes",
            Revision = Revisions.Seventh,
            Data = new() { Pairs = file },
            Task = new() { Fill = "text", From = ["number", "weight"], Rewrite = true },
            Judge = new() { Form = JudgeForm.Faithfulness },
            Stages = [],
        });
        Assert.Contains(data.Answers, answer => answer.Chosen.StartsWith("It weighs", StringComparison.Ordinal));
        Assert.Equal(8, data.HeldOut.Count);
        Assert.All(data.HeldOut, held => Assert.DoesNotContain(data.Answers, a => a.Chosen.Contains(held.Answer[..8])));
    }

    [Fact]
    public void Sound_sentences_stay_and_only_the_other_cells_are_written_again()
    {
        var draft = new Draft(Habits, Row);
        draft.Add(Passage.Of(Habits, Row,
            "Nimbus is a pink rose that blooms in autumn. It is fragrant and grows to 6 cm."));
        Assert.Equal(["fragrant", "height", "light"], draft.GroupsOf(0).SelectMany(g => g, (_, c) => c.Column).Order());
    }

    [Fact]
    public void Groups_that_fail_are_split_until_each_cell_is_stated()
    {
        // This writer forgets all but one cell.
        var passages = Rewrite(cells => cells.Contains(Row[0]) ? "Nimbus is a rose." : cells[0].Column switch
        {
            "fragrant" => "It is not fragrant.",
            "height" => "It grows to 60 cm.",
            "season" => "It blooms in autumn.",
            "light" => "It likes full sun.",
            _ => "It has pink flowers.",
        });
        var text = string.Join(' ', passages.Select(passage => passage.Text));
        Assert.StartsWith("Nimbus is a rose. It has pink flowers.", text);
        Assert.True(Passage.Of(Habits, Row, text).IsSound, text);
    }

    [Fact]
    public void A_writer_that_always_fails_is_asked_for_no_group_twice()
    {
        HashSet<string> asked = [];
        Rewrite(cells =>
            asked.Add(RecordFormat.Plain(cells)) ? "Once upon a time." : throw new InvalidOperationException());
        Assert.InRange(asked.Count, Draft.Rounds, Draft.Rounds * Row.Count);
    }

    private static List<Passage> Rewrite(Func<IReadOnlyList<Cell>, string> write)
    {
        var draft = new Draft(Habits, Row);
        for (var round = 0; round < Draft.Rounds; round++)
            draft.GroupsOf(round).ForEach(cells => draft.Add(Passage.Of(Habits, cells, write(cells))));
        return draft.Best();
    }

    private static CellHabits WithSentences(List<RowText> examples)
    {
        var habits = CellHabits.Fit(PlantSheet.Task.Format, examples);
        return habits with { Sentences = ExampleSentences.PatternsOf(habits, examples) };
    }
}
