using SelfJudge.Answering.Models;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Answering.Tests.Models;

public sealed class DialogueTemplatesTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void A_recipe_beside_a_model_says_nothing_of_its_template()
    {
        File.WriteAllText(_folder.In("recipe.yaml"), "soup: leek");
        var own = Path.Combine(Folder("adapter"), "chat_template.jinja");
        File.WriteAllText(own, "own");
        Assert.Equal(own, DialogueTemplates.Of(Folder("adapter"), "--template", Folder("model")));
    }

    [Fact]
    public void An_adapter_that_was_trained_by_another_template_than_its_base_models_is_asked_by_that()
    {
        string adapter = Folder("adapter"), model = Folder("model");
        File.WriteAllText(Path.Combine(model, "tokenizer_config.json"), """{"chat_template": "old"}""");
        var config = Path.Combine(adapter, "tokenizer_config.json");
        File.WriteAllText(config, """{"chat_template": "new"}""");
        Assert.Equal($"{config}: the adapter's chat_template differs from that of its base model {model}: save it as a .jinja file, and "
            + $"name that file with --template",
            Assert.Throws<UserError>(() => DialogueTemplates.Of(adapter, "--template", model)).Message);

        var own = Path.Combine(adapter, "chat_template.jinja");
        File.WriteAllText(own, "new");
        Assert.Equal(own, DialogueTemplates.Of(adapter, "--template", model));
    }

    private string Folder(string name) => Directory.CreateDirectory(Path.Combine(_folder.Path, name)).FullName;
}
