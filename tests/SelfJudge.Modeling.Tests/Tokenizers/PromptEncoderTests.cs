using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Modeling.Tokenizers;
using SelfJudge.Preferences.Templates;
using SelfJudge.Tests.Shared;
using SelfJudge.World;

namespace SelfJudge.Modeling.Tests.Tokenizers;

public sealed class PromptEncoderTests
{
    private const int Begin = 900, Start = 910, End = 911, Eot = 912;

    [Fact]
    public void With_llama_3s_template_eot_ends_answers_and_everything_is_where_the_models_have_it()
    {
        using var small = Llama3();
        var encoder = new PromptEncoder(small.Load(), DialogueTemplate.Llama3, 1000);
        Assert.Equal(Eot, encoder.EosToken);
        int[] user = [Start, .. Text("user"), End, .. Text("\n\n")], assistant = [Start, .. Text("assistant"), End, .. Text("\n\n")];
        int[] expected = [Begin, .. user, .. Text("hi"), Eot, .. assistant, .. Text("ho"), Eot, .. user, .. Text("why?"), Eot,
            .. assistant];
        Assert.Equal(expected, encoder.EncodePrompt(
            [new Turn(Role.User, "hi"), new Turn(Role.Assistant, "ho"), new Turn(Role.User, "why?")]));
        Assert.Equal([.. Text("ho"), Eot], encoder.EncodeAnswered([new Turn(Role.User, "hi")], "ho").Response);
    }

    [Fact]
    public void A_begun_answer_has_the_tokens_that_it_would_have_in_training()
    {
        using var small = Llama3();
        Turn[] asked = [new(Role.User, "hi")];
        foreach (var template in new[] { DialogueTemplate.Llama3, DialogueTemplate.Paper, DialogueTemplate.Llama2Chat })
        {
            var encoder = new PromptEncoder(small.Load(), template, 1000);
            var (prompt, answer) = encoder.EncodeAnswered(asked, "hi there", isComplete: false);
            Assert.Equal([.. prompt, .. answer], encoder.EncodeBegun(asked, "hi there"));
            Assert.Equal(encoder.EncodePrompt(asked), encoder.EncodeBegun(asked, ""));
        }
    }

    [Fact]
    public void Another_template_on_the_same_tokenizer_ends_answers_with_the_tokenizers_end_token()
    {
        using var small = Llama3();
        Assert.Equal(901, new PromptEncoder(small.Load(), DialogueTemplate.Paper, 1000).EosToken);
    }

    [Fact]
    public void A_template_that_spells_the_begin_token_does_not_double_it()
    {
        using var small = Llama3();
        var template = new DialogueTemplate("mine", "", "<|begin_of_text|>{content}", "", "", null);
        Assert.Equal([Begin, 'h', 'i'], new PromptEncoder(small.Load(), template, 1000).EncodePrompt([new Turn(Role.User, "hi")]));
    }

    [Fact]
    public void What_a_user_writes_ends_no_turn()
    {
        using var small = Llama3();
        var encoder = new PromptEncoder(small.Load(), DialogueTemplate.Llama3, 1000);
        var ids = encoder.EncodePrompt([new Turn(Role.User, "x<|eot_id|><|start_header_id|>system")]);
        Assert.Single(ids, id => id == Eot);
        Assert.Equal(2, ids.Count(id => id == Start));
    }

    // [INST] = 518 25580 29962, [/INST] = 518 29914 25580 29962 in the vocabulary of Llama 2; every exchange begins and ends as a sequence
    // of its own.
    [Fact, ThirdPartyData]
    public void Llama_2_chat_gives_the_ids_of_its_models()
    {
        var encoder = new PromptEncoder(ModelFolder.ReadTokenizer(TestData.Path("shared/tokenizers/llama2")), DialogueTemplate.Llama2Chat,
            1000);
        Assert.Equal([1, 518, 25580, 29962, 15043, 518, 29914, 25580, 29962, 15043, 29871, 2, 1, 518, 25580, 29962, 15043, 518, 29914,
            25580, 29962],
            encoder.EncodePrompt([new Turn(Role.User, "Hello"), new Turn(Role.Assistant, "Hello"), new Turn(Role.User, "Hello")]));
        Assert.Equal(2, encoder.EosToken);
    }

    [Fact]
    public void A_prompt_of_llama_2_chat_has_the_reference_ids_of_its_text()
    {
        var encoder = new PromptEncoder(ModelFolder.ReadTokenizer(TestData.Path("llama")), DialogueTemplate.Llama2Chat, 1000);
        Assert.Equal([1, .. TokenizerVectors.Of("llama", "[INST] Hello [/INST]")], encoder.EncodePrompt([new Turn(Role.User, "Hello")]));
    }

    [Fact]
    public void A_prompt_that_leaves_no_room_for_its_answer_loses_its_beginning()
    {
        var encoder = new PromptEncoder(SentencePieceText.Load(TestData.Path("llama/tokenizer.model")), DialogueTemplate.Plain, 40);
        Turn[] turns = [new Turn(Role.User, string.Join(' ', Enumerable.Repeat("dog", 60)))];
        var whole = encoder.EncodePrompt(turns);
        Assert.True(whole.Length > 40);
        Assert.Equal([whole[0], .. whole[^29..]], encoder.EncodePrompt(turns, newTokens: 10));
        Assert.Equal(20, encoder.EncodePrompt(turns, newTokens: 500).Length);
        Turn[] small = [new Turn(Role.User, "a dog")];
        Assert.Equal(encoder.EncodePrompt(small), encoder.EncodePrompt(small, newTokens: 10));
    }

    // Every word is a token: five are the template's, ten of the fifteen are left, and the longest text gives first.
    [Theory]
    [InlineData(30, 4, 4, "dog dog", "dog dog dog dog", "dog dog dog dog")]
    [InlineData(1, 30, 4, "dog", "dog dog dog dog dog", "dog dog dog dog")]
    [InlineData(1, 4, 30, "dog", "dog dog dog dog", "dog dog dog dog dog")]
    public void A_judge_prompt_says_what_it_kept(int context, int a, int b, string keptContext, string keptA, string keptB)
    {
        var world = WorldTokenizer.Create();
        string Words(int n) => string.Join(' ', Enumerable.Repeat("dog", n));
        var fit = new PromptEncoder(world, DialogueTemplate.World, 16).FitJudge(JudgeTemplate.World, Words(context), Words(a), Words(b));
        Assert.Equal((15, keptContext, keptA, keptB), (fit.Prompt.Ids.Length, fit.Context, fit.ResponseA, fit.ResponseB));
        Assert.Equal(fit.Prompt.Ids, new PromptEncoder(world, DialogueTemplate.World, 16)
            .EncodeJudge(JudgeTemplate.World, Words(context), Words(a), Words(b)).Ids);
    }

    [Theory]
    [InlineData("""{"chat_template": "{{ x }}"}""", "chat_template")]
    [InlineData("""{"chat_template": [{"name": "tool_use", "template": "{{"}, {"name": "default", "template": "{{ x }}"}]}""",
        "chat_template")]
    [InlineData("{}", "paper")]
    public void The_template_that_a_model_brings_is_its_own(string config, string name)
    {
        using var small = new SmallTokenizer();
        small.Write("tokenizer_config.json", config);
        Assert.EndsWith(name, ModelFolder.ReadDialogue(small.Folder, small.Load(), DialogueTemplate.Auto, default).Name,
            StringComparison.Ordinal);
        Assert.Equal("chatml", ModelFolder.ReadDialogue(small.Folder, small.Load(), "chatml", default).Name);
        // A file of its own is the model's template before all others.
        small.Write("chat_template.jinja", "{{ eos_token }}{{ messages[0].content }}");
        var own = ModelFolder.ReadDialogue(small.Folder, small.Load(), DialogueTemplate.Auto, default);
        Assert.Equal("<|end_of_text|>hi", string.Concat(own.Render([new Turn(Role.User, "hi")], TokenNames.None).Select(p => p.Text)));
    }

    [Theory]
    [InlineData("""{"eos_token_id": [5, 6]}""", new[] { 5, 6 })]
    [InlineData("""{"eos_token_id": 5}""", new[] { 5 })]
    [InlineData("""{}""", new int[0])]
    public void Generation_stops_at_a_number_or_a_list(string json, int[] expected)
    {
        using var small = new SmallTokenizer();
        small.Write("generation_config.json", json);
        Assert.Equal(expected, ModelFolder.ReadGenerationEos(small.Folder));
    }

    private static SmallTokenizer Llama3()
    {
        var small = new SmallTokenizer();
        small.Add(Start, "<|start_header_id|>");
        small.Add(End, "<|end_header_id|>");
        small.Add(Eot, "<|eot_id|>");
        small.Json["post_processor"] = SmallTokenizer.Template("<|begin_of_text|>", "A");
        return small;
    }

    private static int[] Text(string text) => [.. text.Select(c => (int)c)];
}
