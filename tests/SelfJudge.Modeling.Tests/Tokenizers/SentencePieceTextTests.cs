using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Modeling.Tokenizers;
using SelfJudge.Preferences.Templates;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Modeling.Tests.Tokenizers;

public sealed class SentencePieceTextTests
{
    [Fact, ThirdPartyData]
    public void Llama_2_gives_the_reference_ids() => Llama2Vectors.Hold(Llama2());

    [Fact]
    public void A_model_trained_as_llama_2s_gives_the_reference_ids() => TokenizerVectors.Hold("llama", Own());

    [Theory]
    [InlineData("llama")]
    [InlineData("shared/tokenizers/llama2")]
    public void What_was_encoded_decodes_to_itself(string folder) =>
        RoundTrips.Hold(SentencePieceText.Load(TestData.Path($"{folder}/tokenizer.model")));

    [Fact]
    public void Where_a_folder_holds_both_files_tokenizer_json_is_used_as_transformers_does()
    {
        Assert.True(File.Exists(TestData.Path("llama/tokenizer.model")));
        Assert.IsType<JsonTokenizer>(ModelFolder.ReadTokenizer(TestData.Path("llama")));
    }

    [Fact]
    public void A_vocabulary_of_tiktoken_is_named()
    {
        using var folder = new TemporaryFolder();
        File.WriteAllText(folder.In("tokenizer.model"), "IQ== 0\nIg== 1\n");
        Assert.EndsWith("it is a vocabulary of tiktoken: put the tokenizer.json of the model beside it",
            Assert.Throws<InvalidDataException>(() => ModelFolder.ReadTokenizer(folder.Path)).Message, StringComparison.Ordinal);
    }

    [Theory, ThirdPartyData]
    [InlineData("a", new[] { 261 })]
    [InlineData("\n", new[] { 410, 13 })]
    [InlineData("ab", new[] { 261, 430 })]
    [InlineData("4", new[] { 410, 484 })]
    [InlineData(" ", new int[0])]
    [InlineData("", new int[0])]
    public void A_model_whose_file_leaves_its_normalizer_out_removes_extra_spaces_and_no_text(string text, int[] ids) =>
        Assert.Equal(ids, SentencePieceText.Load(TestData.Path("shared/stories260k/tokenizer.model")).Encode(text));

    [Fact]
    public void A_line_break_between_special_tokens_is_not_lost()
    {
        var folder = Directory.CreateTempSubdirectory().FullName;
        File.Copy(TestData.Path("sentencepiece/plain/tokenizer.model"), Path.Combine(folder, "tokenizer.model"));
        File.WriteAllText(Path.Combine(folder, "tokenizer_config.json"), """
            {"eos_token": "<|im_end|>", "add_bos_token": false, "added_tokens_decoder": {"600": {"content": "<|im_start|>", "special": true}, "601": {"content": "<|im_end|>", "special": true}}}
            """);
        var encoder = new PromptEncoder(ModelFolder.ReadTokenizer(folder), DialogueTemplate.ByName("chatml"), 64);
        var ids = encoder.EncodePrompt([new Turn(Role.User, "a")]);
        Directory.Delete(folder, recursive: true);
        Assert.Equal([601, 481, 13, 600], ids[Array.IndexOf(ids, 601)..(Array.IndexOf(ids, 601) + 4)]);
    }

    [Fact]
    public void An_end_token_that_the_model_has_not_is_refused_where_its_own_would_be_taken()
    {
        var folder = Directory.CreateTempSubdirectory().FullName;
        File.Copy(TestData.Path("sentencepiece/plain/tokenizer.model"), Path.Combine(folder, "tokenizer.model"));
        File.WriteAllText(Path.Combine(folder, "tokenizer_config.json"), """{"eos_token": "<|im_end|>"}""");
        var message = Assert.Throws<InvalidDataException>(() => ModelFolder.ReadTokenizer(folder)).Message;
        Directory.Delete(folder, recursive: true);
        Assert.Contains($"eos_token is '<|im_end|>', which is no control token of the tokenizer in {folder}", message,
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("12 02 18 04", "its model_type is CHAR; supported are UNIGRAM and BPE")]
    [InlineData("0A 06 0A 02 7A 7A 18 05", "piece 600, 'zz', is marked as unused, which is not supported")]
    [InlineData("0A 06 0A 02 7A 7A 18 02", "it has 2 unknown tokens, where a model has one")]
    [InlineData("1A 03 12 01 61", "its character map is damaged")]
    [InlineData("2A 07 12 05 00 00 00 00 00", "it replaces characters of the text of ids (denormalizer_spec), which is not supported")]
    public void What_is_not_supported_is_refused_by_name(string more, string message)
    {
        using var folder = new TemporaryFolder();
        var path = Path.Combine(folder.Path, "tokenizer.model");
        // Of a field that comes twice the later one counts; of pieces both do.
        File.WriteAllBytes(path, [.. File.ReadAllBytes(TestData.Path("sentencepiece/plain/tokenizer.model")),
            .. Convert.FromHexString(more.Replace(" ", "", StringComparison.Ordinal))]);
        Assert.Equal($"{path} is not a SentencePiece model that is supported: {message}",
            Assert.Throws<InvalidDataException>(() => SentencePieceText.Load(path)).Message);
    }

    /// <summary>SentencePiece passes <c>unk_id</c> over too: it takes the piece whose type says it.</summary>
    [Fact]
    public void An_unknown_character_has_the_id_of_the_unknown_piece()
    {
        using var folder = new TemporaryFolder();
        File.WriteAllBytes(folder.In("tokenizer.model"), [.. File.ReadAllBytes(TestData.Path("sentencepiece/no-bytes/tokenizer.model")),
            .. Convert.FromHexString("12061802C002BC05")]); // BPE, unk_id: 700
        Assert.Equal(0, SentencePieceText.Load(folder.In("tokenizer.model")).Encode("🦙")[^1]);
    }

    /// <summary>As transformers has it: <c>"legacy": false</c> puts a space before the text, and none behind a token in it.</summary>
    [Theory]
    [InlineData(true, "▁the", "<tool>", "▁the")]
    [InlineData(false, "▁the", "<tool>", "the")]
    public void Behind_an_added_token_a_space_is_added_only_in_the_old_way(bool isLegacy, params string[] pieces)
    {
        using var folder = new TemporaryFolder();
        File.Copy(TestData.Path("sentencepiece/plain/tokenizer.model"), Path.Combine(folder.Path, "tokenizer.model"));
        File.WriteAllText(Path.Combine(folder.Path, "tokenizer_config.json"),
            $$"""{"legacy": {{(isLegacy ? "true" : "false")}}, "added_tokens_decoder": {"600": {"content": "<tool>", "special": false} } }""");
        var tokenizer = ModelFolder.ReadTokenizer(folder.Path);
        Assert.Equal(pieces.Select(p => tokenizer.IdOf(p)!.Value), tokenizer.Encode("the<tool>the"));
        Assert.Equal(tokenizer.IdOf(isLegacy ? "▁the" : "the"), Assert.Single(tokenizer.Encode("the", begins: false)));
    }

    [Fact, ThirdPartyData]
    public void Special_tokens_in_text_are_text() =>
        Assert.DoesNotContain(Llama2().Encode("<s> </s> <unk> <0x0A>"), id => id < 259);

    [Fact]
    public void The_configuration_says_that_texts_begin_with_bos_and_end_without_eos() =>
        Assert.Equal([1, .. TokenizerVectors.Of("llama", "Hello")], Own().EncodeWithSpecial("Hello"));

    [Fact]
    public void Half_characters_become_the_replacement_character() => Assert.Equal(Own().Encode("\ufffdx"), Own().Encode("\ud800x"));

    [Fact]
    public void Tokens_added_to_the_vocabulary_are_control_or_text_as_their_flag_says()
    {
        var folder = Directory.CreateTempSubdirectory().FullName;
        File.Copy(TestData.Path("llama/tokenizer.model"), Path.Combine(folder, "tokenizer.model"));
        File.WriteAllText(Path.Combine(folder, "tokenizer_config.json"), """
            {"eos_token": "<|im_end|>", "add_bos_token": false, "add_eos_token": true,
             "added_tokens_decoder": {"512": {"content": "<|im_end|>", "special": false}, "513": {"content": "<tool>", "special": false}, "2": {"content": "</s>", "special": true}}}
            """);
        var tokenizer = ModelFolder.ReadTokenizer(folder);
        var hello = TokenizerVectors.Of("llama", "Hello");
        Assert.Equal(512, tokenizer.EosToken);
        Assert.Equal([.. hello, 513, 512], tokenizer.EncodeWithSpecial("Hello<tool>"));
        Assert.DoesNotContain(512, tokenizer.Encode("Hello<|im_end|>"));
        Assert.Equal("Hello<tool>", tokenizer.Decode([.. hello, 513, 512]));
        Directory.Delete(folder, recursive: true);
    }

    [Fact]
    public void A_long_text_takes_no_endless_time()
    {
        var text = string.Concat(Enumerable.Repeat("wordthe", 100_000));
        var taken = ThreadTime.Of(() => Assert.Equal(text, Own().Decode(Own().Encode(text))));
        Assert.InRange(taken.TotalSeconds, 0, 20);
    }

    private static SentencePieceText Own() => SentencePieceText.Load(TestData.Path("llama/tokenizer.model"));

    private static SentencePieceText Llama2() => SentencePieceText.Load(TestData.Path("shared/tokenizers/llama2/tokenizer.model"));
}
