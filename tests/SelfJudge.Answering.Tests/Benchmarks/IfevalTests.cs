using System.Text.Json;
using SelfJudge.Answering.Benchmarks;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Statistics;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Answering.Tests.Benchmarks;

public sealed class IfevalTests : IDisposable
{
    private const string One = """{"key":1,"prompt":"a","instruction_id_list":["punctuation:no_comma"],"kwargs":[{}]}""",
        Two = """{"key":2,"prompt":"b","instruction_id_list":["punctuation:no_comma","startend:quotation"],"kwargs":[{},{"x":null}]}""";

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("change_case:capital_word_frequency", """{"capital_relation":"less than","capital_frequency":3}""",
        "WELL-KNOWN, I'm told", "A,B and I'm")]
    [InlineData("change_case:english_capital", "{}", "THE WEATHER IS NICE THIS MORNING", "DAS WETTER IST HEUTE SEHR GUT")]
    [InlineData("change_case:english_lowercase", "{}", "the weather is nice this morning", "The weather is nice this morning")]
    [InlineData("combination:repeat_prompt", """{"prompt_to_repeat":"Say hi."}""", " say HI. Hi!", "Sure: Say hi.")]
    [InlineData("combination:two_responses", "{}", "a******b******", "a ****** a")]
    [InlineData("detectable_content:number_placeholders", """{"num_placeholders":2.0}""", "[a] []", "[a] [b\n]")]
    [InlineData("detectable_content:postscript", """{"postscript_marker":"P.S."}""", "x p. s. y", "PS y")]
    [InlineData("detectable_format:constrained_response", "{}", "So. My answer is no.", "my answer is no.")]
    [InlineData("detectable_format:json_format", "{}", "```json\n[NaN]\n```", "[1,]")]
    [InlineData("detectable_format:multiple_sections", """{"section_spliter":"Day","num_sections":2}""", "Day 1 Day2", "Day 1 day 2")]
    [InlineData("detectable_format:number_bullet_lists", """{"num_bullets":2}""", "* a\n - b\n**c**", "* a\n* b\n---")]
    [InlineData("detectable_format:number_highlighted_sections", """{"num_highlights":2}""", "*a* **b**", "*a* * *")]
    [InlineData("detectable_format:title", "{}", "<<a>>", "<< >>")]
    [InlineData("keywords:existence", """{"keywords":["cat","dog"]}""", "Cats, dogs", "cat")]
    [InlineData("keywords:forbidden_words", """{"forbidden_words":["cat"]}""", "cats", "Cat!")]
    [InlineData("keywords:frequency", """{"keyword":"cat","frequency":2,"relation":"at least"}""", "Cat cats", "cat")]
    [InlineData("keywords:letter_frequency", """{"letter":"#","let_frequency":2,"let_relation":"at least"}""", "#a #b", "#aa")]
    [InlineData("language:response_language", """{"language":"de"}""",
        "Das Wetter ist heute sehr gut.", "The weather is nice this morning.")]
    [InlineData("length_constraints:nth_paragraph_first_word", """{"num_paragraphs":2,"nth_paragraph":2,"first_word":"so"}""",
        "a\n\nSo, b", "a\n\n\n\nSo")]
    [InlineData("length_constraints:number_paragraphs", """{"num_paragraphs":2}""", "a *** b ***", "a *** *** b")]
    [InlineData("length_constraints:number_sentences", """{"num_sentences":3,"relation":"less than"}""",
        "Dr. J. Li paid 3.50.\nA\nB", "Go! Why? Now.")]
    [InlineData("length_constraints:number_words", """{"num_words":3,"relation":"at least"}""", "it's so", "one two")]
    [InlineData("punctuation:no_comma", "{}", "a b", " ")]
    [InlineData("startend:end_checker", """{"end_phrase":"Bye."}""", "\"So bye.\" ", "Bye. Now")]
    [InlineData("startend:quotation", "{}", " \"a\" ", "\"")]
    public void Each_kind_tells_what_keeps_it_from_what_does_not(string kind, string arguments, string kept, string broken)
    {
        var instruction = IfevalChecks.Of(kind, JsonElement.Parse(arguments));
        Assert.Equal((true, false), (instruction.IsKept(kept), instruction.IsKept(broken)));
    }

    // IFEval's own checks, as lm-eval 0.4.13 has them. docs/reference/tested.md explains each difference.
    [Fact, ThirdPartyData]
    public void The_verdicts_on_published_answers_are_those_of_the_reference_but_for_six()
    {
        var questions = Ifeval.ReadQuestions(TestData.Path("shared/ifeval/input_data.jsonl"));
        var score = new InstructionScore(questions,
            Ifeval.ReadResponses(TestData.Path("shared/ifeval/gpt4_responses.jsonl.gz"), questions));
        var reference = File.ReadLines(TestData.Path("shared/ifeval/gpt4_verdicts.jsonl"))
            .Select(line => JsonSerializer.Deserialize<InstructionVerdicts>(line, JsonSerializerOptions.Web)!).ToDictionary(v => v.Key);
        Assert.Equal((541, 834, 25), (score.Prompts, score.Instructions, score.Kinds.Count));
        Assert.Equal([(202, 0), (1122, 1), (1259, 0), (1645, 0), (3456, 1), (3617, 0)],
            from own in score.Verdicts.OrderBy(v => v.Key)
            from i in Enumerable.Range(0, own.Strict.Count)
            where (own.Strict[i], own.Loose[i]) != (reference[own.Key].Strict[i], reference[own.Key].Loose[i])
            select (own.Key, i));
    }

    [Fact]
    public void The_accuracies_count_prompts_and_instructions_and_a_gain_is_paired()
    {
        var questions = Ifeval.ReadQuestions(Write(One, Two));
        var score = new InstructionScore(questions, ["yes", "Sure:\n*\"b\"*"]);
        Assert.Equal([0.5, 0.6667, 1, 1, 0.5833],
            new[] { score.PromptStrict, score.InstructionStrict, score.PromptLoose, score.InstructionLoose, score.StrictMean }
                .Select(e => Math.Round(e.Mean, 4)));
        Assert.Equal(new Estimate(0, 0, 0), score.GainOver(score));
        // The terms are 17/18 and 4/18, and Student's t at one degree of freedom is 12.706.
        Assert.Equal(7.0 / 12 + 12.706 * 13 / 36, score.GainOver(new InstructionScore(questions, ["", ""])).High, 1e-3);
    }

    [Theory]
    [InlineData(One, ":2: the key 1 stands twice")]
    [InlineData("""{"key":1.0,"prompt":"b","instruction_id_list":["x"],"kwargs":[{}]}""", ":2: the key 1 stands twice")]
    [InlineData("""{"key":1.5,"prompt":"b","instruction_id_list":["x"],"kwargs":[{}]}""", ":2: a question has a whole number")]
    [InlineData("""{"prompt":"b"}""", ":2: a question has a whole number \"key\"")]
    [InlineData("""{"key":2,"prompt":"b","instruction_id_list":["x"],"kwargs":[{}]}""", ":2: 'x' is none of IFEval's 25")]
    [InlineData("""{"key":2,"prompt":"b","instruction_id_list":["x"],"kwargs":[]}""", "the same number of entries")]
    [InlineData("""{"key":2,"prompt":"b","instruction_id_list":["keywords:existence"],"kwargs":[{}]}""", "needs \"keywords\"")]
    public void A_wrong_question_is_named_by_its_line(string row, string message) =>
        Assert.Contains(message, Assert.Throws<DataException>(() => Ifeval.ReadQuestions(Write(One, row))).Message);

    [Theory]
    [InlineData("", "1 of 2 questions have no answer (keys 2)")]
    [InlineData("""{"key":1,"response":""}""", ":2: question 1 is answered twice")]
    [InlineData("""{"prompt":"c","response":""}""", ":2: the row answers none of the questions")]
    [InlineData("""{"prompt":"b","response":null}""", ":2: an answer has a text \"response\"")]
    public void Answers_that_do_not_match_the_questions_get_no_score(string row, string message)
    {
        var questions = Ifeval.ReadQuestions(Write(One, Two));
        Assert.Contains(message,
            Assert.Throws<DataException>(() => Ifeval.ReadResponses(Write("""{"prompt":"a","response":""}""", row), questions)).Message);
    }

    private string Write(params string[] rows)
    {
        File.WriteAllLines(_folder.In("rows.jsonl"), rows);
        return _folder.In("rows.jsonl");
    }
}
