using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Modeling.Learning;
using SelfJudge.Modeling.Tokenizers;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Learning;
using SelfJudge.Preferences.Templates;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Modeling.Tests.Tokenizers;

public sealed class TaughtFormTests
{
    private readonly TextTokenizer _tokenizer = ModelFolder.ReadEncoder(TestData.Path("families/lfm2"), "plain").Tokenizer;

    [Fact]
    public void With_any_traits_an_answer_is_learned_as_it_would_be_sampled()
    {
        var random = new Random(1);
        for (var traits = TemplateTraits.None; traits <= TemplateTraits.All; traits++)
        {
            var encoder = Encoder(traits.Source());
            string[] answers = traits.HasFlag(TemplateTraits.OpenThought) ? ["hm</think>Yes."] : ["Yes.", "<think>hm</think>No é"];
            foreach (var answer in answers.Append(""))
            {
                List<Turn> asked = [.. Enumerable.Range(0, 2 * random.Next(3) + 1).Select(i =>
                    i % 2 == 0 ? new Turn(Role.User, $"{i}?") : new Turn(Role.Assistant, answers[random.Next(answers.Length)]))];
                var (prompt, response) = encoder.EncodeAnswered(asked, answer);
                Assert.Equal(encoder.EncodePrompt(asked), prompt);
                Assert.Equal([.. _tokenizer.Encode(answer, begins: false), encoder.EosToken], response);
                var (ids, isLearned) = encoder.EncodeTaught([.. asked, new(Role.Assistant, answer)]);
                foreach (var start in Enumerable.Range(1, ids.Length - 1).Where(i => isLearned[i] && !isLearned[i - 1]))
                    Assert.Contains(ids[..start], Enumerable.Range(1, asked.Count).Select(n => encoder.EncodePrompt(asked[..n])));
            }
        }
    }

    [Theory]
    [InlineData(TemplateTraits.LastEnding, 0)]
    [InlineData(TemplateTraits.EmptyThought, 1)]
    public void Earlier_answers_are_learned_or_the_user_is_told(TemplateTraits traits, int notes) =>
        Assert.Equal(notes, TemplateFit.Notes(Encoder(traits.Source()), hasDialogues: true).Count());

    [Fact]
    public void Switching_thinking_off_closes_the_thoughts_that_a_prompt_opens()
    {
        var encoder = Encoder(TemplateTraits.OpenThought.Source());
        Assert.Equal(("So", ""), SampledAnswers.Of(encoder, [new(Role.User, "Hi")])!.Split("So"));
        Assert.Null(SampledAnswers.Of(encoder.With(thinking: false, null), [new(Role.User, "Hi")])!.Split("So"));
    }

    [Fact]
    public void Calls_of_tools_are_learned_and_their_results_are_not()
    {
        using var folder = new TemporaryFolder();
        File.WriteAllText(folder.In("a.json"), """
            [{"tools": [{"type": "function", "function": {"name": "tide"}}], "messages": [{"role": "user", "content": "When?"},
              {"role": "assistant", "tool_calls": [{"function": {"name": "tide", "arguments": "{\"port\": \"Cork\"}"}}]},
              {"role": "tool", "content": "12:00"}, {"role": "assistant", "content": "Noon."}]}]
            """);
        var example = ExampleBuilder.Policy(Encoder("{% for t in tools or [] %}{{ t.function.name }};{% endfor %}" + TemplateTraits.None
            .Source().Replace("{% else %}{{", "{% else %}{% for c in m.tool_calls %}({{ c.function.arguments.port }}){% endfor %}{{")),
            PreferenceFiles.ReadPairs(folder.In("a.json"))[0]);
        Assert.Equal("tide;user:When?;assistant:(Cork);tool:12:00;assistant:Noon.;", _tokenizer.Decode(example.Tokens));
        Assert.Equal("(Cork)Noon.", _tokenizer.Decode([.. example.Tokens.Where((_, i) => example.Parts[i] == TokenPart.Response)]));
    }

    private PromptEncoder Encoder(string source) => new PromptEncoder(_tokenizer, new JinjaTemplate("test", source), 512).With(null, 4);
}
