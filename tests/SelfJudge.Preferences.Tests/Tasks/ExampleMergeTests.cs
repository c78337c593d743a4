using CsCheck;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Data.Tasks;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Settings;
using SelfJudge.Preferences.Templates;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Preferences.Tests.Tasks;

/// <summary>An answer that ends in ! is a correction, and one that ends in + is the model's with an ok.</summary>
public sealed class ExampleMergeTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("fee", "card", "card fee!", "card fee!")]
    [InlineData("fee", "card", "card fee+", "card fee+")]
    [InlineData("fee", "card", "card fee", "card fee")]
    [InlineData("fee", "card", "fee!", "card")]
    [InlineData("fee", "card fee!", "card")]
    [InlineData("fee", "card fee", "card fee!")]
    [InlineData("fee", "fee", "card fee!")]
    [InlineData("loan", "card", "fee!", "fee! loan!", "fee! loan!")]
    public void An_earlier_sheet_undoes_nothing(string kept, params string[] sheets) =>
        Assert.Equal(kept, Assert.Single(Line(sheets).Examples).Answer);

    [Theory]
    [InlineData("card", "card", "fee", "card")]
    [InlineData("card", "card", "fee!", "fee>card")]
    [InlineData("loan", "card", "fee!", "loan")]
    public void A_person_may_change_their_mind(string kept, params string[] sheets) =>
        Assert.Equal(kept, Assert.Single(Line(sheets).Examples).Answer);

    // From revision 7 on, every newer sheet shows the correction, so these must be older.
    [Theory, InlineData("card!"), InlineData("card+")]
    public void A_sheet_that_has_not_shown_a_correction_undoes_it_only_in_revision_6(string sheet)
    {
        var corrected = Line("card", "fee!").Examples;
        Assert.Equal("card", Assert.Single(Read(corrected, sheet, Revisions.Sixth).Examples).Answer);
        Assert.Equal("fee", Assert.Single(Read(corrected, sheet).Examples).Answer);
    }

    [Fact]
    public void An_answer_that_is_left_out_is_named() =>
        Assert.Contains("a.csv:2: this answer is left out", Assert.Single(Line("card", "fee!", "card").Report.Notes));

    [Theory]
    [InlineData(Revisions.Sixth, "card", "fee")]
    [InlineData(Revisions.Seventh, "fee")]
    public void A_new_task_prefers_corrections_by_its_revision(int revision, params string[] kept) =>
        Assert.Equal(kept, Read(null, "card fee!", revision).Examples.Select(example => example.Answer));

    [Fact]
    public void An_ok_for_the_models_answer_releases_no_held_out_example()
    {
        var heldOut = Line("card").Examples.ConvertAll(example => example with { IsHeldOut = true });
        Assert.Equal(heldOut, Read(heldOut, "fee+").Examples);
    }

    [Fact]
    public void Merging_twice_equals_merging_once()
    {
        var example = from input in Gen.Char["abcA"]
                      from answer in Gen.Char["wxyz"]
                      from author in Gen.Enum<Authorship>().Where(author => author != Authorship.Unchecked)
                      select new TaskExample([new(Role.User, $"{input}")], $"{answer}", "", null) { Author = author };
        example.List[0, 8].List[2, 5].Sample(sheets =>
        {
            var examples = ExampleSets.Split(sheets[0], new() { HeldOut = 0.5 }, seed: 1);
            foreach (var sheet in sheets.Skip(1))
            {
                var inputs = examples.Concat(sheet).Select(each => each.Key).ToHashSet();
                examples = ExampleSets.Merge(examples, sheet).All;
                var (twice, added) = ExampleSets.Merge(examples, sheet);
                Assert.Equal(examples, twice);
                Assert.Empty(added);
                Assert.Equal(inputs, examples.Select(each => each.Key).ToHashSet());
            }
        }, iter: 5000);
    }

    private ExampleData Line(params string[] sheets) =>
        sheets.Skip(1).Aggregate(Read(null, sheets[0]), (earlier, sheet) => Read(earlier.Examples, sheet));

    private ExampleData Read(List<TaskExample>? inherited, string answers, int revision = Revisions.Seventh)
    {
        var rows = answers.Split(' ').Select(answer => answer switch
        {
            [.. var text, '!'] => $"Where?,{text},,{AnswerHash.Of("Where?", "wrong")}",
            [.. var text, '+'] => $"Where?,{text},ok,{AnswerHash.Of("Where?", text)}",
            _ when answer.Split('>') is [var shown, var text] => $"Where?,{text},,{AnswerHash.Of("Where?", shown)}",
            _ => $"Where?,{answer},,",
        });
        File.WriteAllLines(_folder.In("a.csv"), ["text,kind,check,answer_hash", .. rows]);
        var recipe = new Recipe
        {
            Revision = revision,
            Task = new() { Fill = "kind", From = ["text"] },
            Data = new() { Pairs = _folder.In("a.csv") },
        };
        return new(recipe, inherited);
    }
}
