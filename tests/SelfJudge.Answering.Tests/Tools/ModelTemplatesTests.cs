using System.Text.Json;
using SelfJudge.Answering.Tools;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Preferences.Templates;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Answering.Tests.Tools;

/// <summary>Thoughts and tools are found in each of the ways in which models publish their templates.</summary>
public sealed class ModelTemplatesTests : IDisposable
{
    private const string Usual = "{% for m in messages %}{{ m.content }}{% endfor %}";
    private const string ForTools = "{{ tools | tojson }} in <tool_call>" + Usual;

    private static readonly Turn[] Question = [new(Role.User, "Why?")];

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("<think>", "</think>")]
    [InlineData("[THINK]\n", "[/THINK]")]
    public void A_prompt_that_opens_thoughts_is_a_thinking_models(string opening, string closing)
    {
        var format = new ChatFormat(new JinjaTemplate("test", Usual + opening));
        Assert.Equal((closing, Thinking.Begun), (format.Thoughts?.Closing, format.ThinkingAfter(Question)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Only_dialogues_with_tools_take_the_template_for_tools(bool isInFiles)
    {
        File.Copy(Path.Combine(TestData.RepositoryRoot(), "tests/data/sentencepiece/rules/tokenizer.model"),
            _folder.In("tokenizer.model"));
        var named = new[] { new { name = "tool_use", template = ForTools }, new { name = "default", template = Usual } };
        if (isInFiles)
        {
            Directory.CreateDirectory(_folder.In("additional_chat_templates"));
            File.WriteAllText(_folder.In("additional_chat_templates/tool_use.jinja"), ForTools);
            File.WriteAllText(_folder.In("chat_template.jinja"), Usual);
        }
        else
            File.WriteAllText(_folder.In("tokenizer_config.json"), JsonSerializer.Serialize(new { chat_template = named }));

        var tokenizer = ModelFolder.ReadTokenizer(_folder.Path);
        var template = ModelFolder.ReadDialogue(_folder.Path, tokenizer, DialogueTemplate.Auto, default);

        Assert.Equal("Qwen", new ChatFormat(template).Tools?.Family);
        Assert.Equal("Why?", string.Concat(template.Render(Question, TokenNames.None).Select(part => part.Text)));
    }
}
