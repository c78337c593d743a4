using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Data.Tasks;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Tasks;
using SelfJudge.Preferences.Templates;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Preferences.Tests.Tasks;

public sealed class CorrectionsTests : IDisposable
{
    private const string Header = "a,text,doubt,check,answer_hash";

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("One.\nTwo.", "One. \r\nTwo.  ", "", "Unchecked")]
    [InlineData("- one", "'- one", "", "Unchecked")]
    [InlineData("007", "7", "", "Unchecked")]
    [InlineData("1.50", "1,5", "", "Unchecked")]
    [InlineData("15%", "15.00%", "", "Unchecked")]
    [InlineData("true", "TRUE", "", "Unchecked")]
    [InlineData("2026-03-04", "3/4/2026", "", "Unchecked")]
    [InlineData("One.", "One.", "not ok", "Unchecked")]
    [InlineData("One.", "One.", " Ok ", "Confirmed")]
    [InlineData("One.", "one.", "", "Corrected")]
    [InlineData("One.", "Two.", "ok", "Corrected")]
    public void Only_a_persons_change_or_ok_makes_an_example(string written, string saved, string check, string author)
    {
        var data = Read([], Header, $"x,\"{saved}\",60,{check},{AnswerHash.Of("x", written)}");

        Assert.Equal(author, $"{data.Rows.Single().Author}");
        Assert.Equal(author == "Unchecked" ? 0 : 1, data.Examples.Count);
    }

    [Fact]
    public void An_answer_stays_the_models_after_its_input_or_its_hash_has_changed()
    {
        var data = Read([], Header, $"x,X,1,,{AnswerHash.Of("y", "Y")}", $"y,Y,1,,{AnswerHash.Of("x", "X")}",
            $"edited,Z,1,,{AnswerHash.Of("z", "Z")}", "cleared,W,1,,", "own,Mine,,,");

        Assert.Equal("0 corrected, 0 confirmed, 4 unchecked, 1 written by you", Corrections.Describe(data.Rows));
    }

    [Fact]
    public void Results_that_were_submitted_again_keep_the_authors_of_both_batches()
    {
        var data = Read([], $"{Header},model_doubt,model_check,model_answer_hash",
            $"x,X,1,,{AnswerHash.Of("x", "X")},,,", $"y,Y,1,ok,{AnswerHash.Of("y", "Y")},,,",
            $"z,New,1,ok,{AnswerHash.Of("z", "Old")},1,,{AnswerHash.Of("z", "New")}");

        Assert.Equal("Y", Assert.Single(data.Examples).Answer);
    }

    [Theory]
    [InlineData("a,text,doubt,check", "x,X,1,")]
    [InlineData("a,text,job", "x,X,0123456789abcdef")]
    public void Results_without_their_hashes_are_refused(string header, string row) => Assert.Contains(
        "a.csv:2: without the column answer_hash", Assert.Throws<DataException>(() => Read([], header, row)).Message);

    [Fact]
    public void A_correction_replaces_its_example_and_other_held_out_ones_stay_unseen()
    {
        var data = Read([HeldOut("X"), HeldOut("y"), HeldOut("z")], Header, $"x,Right,1,,{AnswerHash.Of("x", "Wrong")}",
            $"y,Y,1,,{AnswerHash.Of("y", "Y")}", "z,Old,,,", $"w,W,1,,{AnswerHash.Of("w", "W")}", "#N/A,Mine,,,");

        Assert.Equal("Right", Assert.Single(data.Learned).Answer);
        Assert.Equal(["y", "z"], data.HeldOut.Select(example => example.Prompt[0].Content));
        var prompts = Enumerable.Range(0, data.PromptCount!.Value).Select(n => data.Prompt(n)[0].Content);
        Assert.Equal(["w", "x"], prompts.Order());

        static TaskExample HeldOut(string input) => new([new(Role.User, input)], "Old", "", null, IsHeldOut: true);
    }

    [Fact]
    public void A_returned_sheet_loses_only_the_answers_that_are_surely_the_models()
    {
        var hash = AnswerHash.Of("", "Old");
        var data = Read([new([new(Role.User, "known")], "Earlier", "", null)], Header, $"x,Old,1,,{hash}",
            $"y,Mine,1,,{hash}", $"z,Old,1,ok,{hash}", "w,Whose,1,,", $"known,Old,1,,{hash}", "Known,,,,", "y,,,,");

        Assert.Equal([" Input", "Mine Corrected", "Old Confirmed", "Whose Unknown", "Earlier Recalled", " Input",
            "Mine Recalled"], data.Sheet.Select(row => $"{row.Given} {row.Origin}"));
        Assert.All(data.Sheet, row => Assert.Equal(["a", "text"], row.Columns.Columns()));
    }

    [Theory, InlineData("yes", 1), InlineData("not ok", 1), InlineData("missing: a", 0), InlineData("cut off", 0)]
    public void A_verdict_other_than_ok_is_pointed_out(string check, int notes) =>
        Assert.Equal(notes, Read([], Header, $"x,X,60,{check},{AnswerHash.Of("x", "X")}").Report.Notes.Count);

    [Theory, InlineData(AnswerHash.OfPerson, "Confirmed"), InlineData(AnswerHash.OfCorrection, "Corrected")]
    public void A_persons_text_stays_theirs_after_its_check_was_cleared(char letter, string author)
    {
        var data = Read([], Header, $"x,Mine,,,{AnswerHash.Of("x", "Mine", letter)}");
        Assert.Equal(("Mine", author), (data.Sheet.Single().Given, $"{data.Examples.Single().Author}"));
    }

    [Theory, InlineData("Wrong", "Second"), InlineData("Second", "First")]
    public void Only_a_sheet_that_has_shown_a_correction_can_undo_it(string shown, string kept)
    {
        var latest = new TaskExample([new(Role.User, "x")], "Second", "", null) { Author = Authorship.Corrected };
        var data = Read([latest with { Replaces = ["First"] }], Header, $"x,First,,,{AnswerHash.Of("x", shown)}");
        Assert.Equal(kept, data.Recalled.Find(latest.Prompt));
    }

    [Fact]
    public void The_hashes_of_another_models_column_stay()
    {
        var data = Read([], $"title,{Header}", $"Title,x,,5,,{AnswerHash.Of("x", "Title")}");
        Assert.Contains("answer_hash", data.Sheet.Single().Columns.Columns());
    }

    private ExampleData Read(List<TaskExample> inherited, params string[] lines)
    {
        File.WriteAllLines(_folder.In("a.csv"), lines);
        var task = new TaskRecipe { Fill = "text", From = ["a"] };
        return new(new Recipe { Revision = 7, Task = task, Data = new() { Pairs = _folder.In("a.csv") } }, inherited);
    }
}
