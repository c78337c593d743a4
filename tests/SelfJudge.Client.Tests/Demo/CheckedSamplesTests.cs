using SelfJudge.Answering.Answers;
using SelfJudge.Answering.Benchmarks;
using SelfJudge.Client.Demo.Exercises;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Client.Tests.Demo;

public sealed class CheckedSamplesTests
{
    private static readonly Question NoComma = new(1, "Write about tea and use no commas at all.", [Rule.Checked("punctuation:no_comma")]);

    [Fact]
    public void An_echo_and_an_answer_that_never_ends_are_failures_though_the_checks_pass_them()
    {
        CompletionResult[] samples =
            [Sample(NoComma.Prompt), Sample("Tea is a hot drink."), Sample("Tea, hot."), Sample("Tea is a", FinishReason.Length)];
        var found = new CheckedSamples([NoComma], [new SheetAnswer(1, "", samples[1].Text, 1, samples, [])]);
        Assert.Equal((4, 0.25, 1, 0, 0.25), (found.Verdicts, found.Single[0], found.Best[0], found.Shortest[0], found.Echoes));
        Assert.Equal([NoComma.Prompt, "Tea, hot.", "Tea is a"], found.Pairs().Select(pair => pair.Rejected));
        Assert.Equal(0.5, new InstructionScore([NoComma, NoComma], [NoComma.Prompt, "Tea."]).Echoing.Mean);
    }

    [SlowFact, Trait("Tier", "Release")]
    public void Edits_that_keep_sentences_whole_put_no_word_in_the_place_of_another()
    {
        static int Broken(bool keepsSentences)
        {
            var maker = new ExerciseMaker(EverydayRequests.Of(ExerciseSplit.Train, 20, 1).Select((draft, i) =>
                draft with { Text = string.Join(' ', OrdinaryText.Paragraphs.Skip(i % 5).Take(4)) }), ExerciseSplit.Train)
            { KeepsSentences = keepsSentences };
            var known = string.Join(' ', OrdinaryText.Paragraphs);
            var ofWords = maker.Make(1500, 1).Where(e => e.Question.Instructions is [{ Kind: var kind }]
                && (kind.StartsWith("keywords:", StringComparison.Ordinal) || kind.EndsWith("first_word", StringComparison.Ordinal)))
                .ToList();
            Assert.True(ofWords.Count > 50);
            return ofWords.Count(e => Prose.Sentences(e.Chosen).Exists(s => !known.Contains(s.Trim(), StringComparison.Ordinal)));
        }
        Assert.Equal(0, Broken(keepsSentences: true));
        Assert.NotEqual(0, Broken(keepsSentences: false));
    }

    private static CompletionResult Sample(string text, FinishReason finish = FinishReason.Stop) => new(text, 0, finish, 1, 0);
}
