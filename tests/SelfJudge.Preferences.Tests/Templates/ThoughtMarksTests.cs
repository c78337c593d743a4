using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Preferences.Tests.Templates;

public sealed class ThoughtMarksTests
{
    [Theory]
    [InlineData("<think>a</think>\n\nb", false, "b")]
    [InlineData("\n<think>a", false, "")]
    [InlineData("a</think>b</think>c", true, "b</think>c")]
    [InlineData("a", true, "")]
    [InlineData("It writes <think> and </think>.", false, null)]
    public void An_answer_is_what_follows_the_thoughts_with_which_a_reply_begins(string reply, bool areOpen, string? answer) =>
        Assert.Equal(answer, ThoughtMarks.Think.AnswerOf(reply, areOpen));

    [Fact]
    public void A_model_has_the_marks_that_its_template_knows()
    {
        var marks = ThoughtMarks.Of(new JinjaTemplate("t", "{{ messages[0].content.split('<channel|>')[-1] }}"));
        Assert.Equal("b", marks!.AnswerOf("<|channel>thought\na<channel|>b", areOpen: false));
        Assert.Null(ThoughtMarks.Of(new JinjaTemplate("t", "{{ messages[0].content }}")));
        Assert.Null(ThoughtMarks.Of(DialogueTemplate.Paper));
    }

    [Theory]
    [InlineData(2, null, true)]
    [InlineData(3, null, false)]
    [InlineData(3, true, true)]
    [InlineData(2, false, false)]
    public void Judges_read_thoughts_before_revision_3_unless_the_recipe_says_otherwise(int revision, bool? key, bool reads)
    {
        var recipe = RecipeFile.Load(Path.Combine(SelfJudge.Tests.Shared.TestData.RepositoryRoot(), "recipes", "align.yaml"));
        Assert.Equal(reads, (recipe with { Revision = revision, Judge = recipe.Judge with { ReadsThoughts = key } }).JudgeReadsThoughts());
    }
}
