using SelfJudge.Abstractions;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Folders;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Runs.Tests.Folders;

public sealed class CallersRootsTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly CallersRoots _roots;

    public CallersRootsTests()
    {
        Needs.SymbolicLinks();
        foreach (var folder in new[] { "runs/old/final", "models/tiny", "runs2", "elsewhere/model" })
            Directory.CreateDirectory(_folder.In(folder));
        File.WriteAllText(_folder.In("elsewhere/data.jsonl"), "");
        File.WriteAllText(_folder.In("models/data.jsonl"), "");
        Directory.CreateSymbolicLink(_folder.In("runs/link"), _folder.In("elsewhere"));
        Directory.CreateSymbolicLink(_folder.In("models/again"), _folder.In("models"));
        Directory.CreateDirectory(_folder.In("models/leading-out/deeper"));
        File.CreateSymbolicLink(_folder.In("models/leading-out/deeper/config.json"), _folder.In("elsewhere/data.jsonl"));
        Directory.CreateDirectory(_folder.In("models/adapter"));
        File.WriteAllText(_folder.In("models/adapter/adapter_config.json"), $$"""
            {"peft_type": "LORA", "r": 4, "lora_alpha": 8, "target_modules": ["q_proj"],
             "base_model_name_or_path": "{{_folder.In("elsewhere/model")}}"}
            """);
        // The roots themselves may lie behind links.
        Directory.CreateSymbolicLink(_folder.In("all-runs"), _folder.In("runs"));
        _roots = new CallersRoots(_folder.In("all-runs"), _folder.In("models"));
    }

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("runs/new", null)]
    [InlineData("runs/old", null)]
    [InlineData("models/new", "the run's folder")] // nothing is written there
    [InlineData("runs2/new", "the run's folder")]
    [InlineData("runs/../elsewhere", "the run's folder")]
    [InlineData("runs/link/new", "the run's folder")]
    public void Runs_are_made_below_their_root_alone(string folder, string? refused) =>
        AssertRefused(refused, () => _roots.Check(TestRuns.Request(TestRuns.SelfJudge(), _folder.In(folder))));

    [Theory]
    [InlineData("models/tiny", null)]
    [InlineData("runs/old/final", null)]
    [InlineData("models/again/tiny", null)]
    [InlineData("models", "leads by")]
    [InlineData("models/leading-out", "leads by")]
    [InlineData("models/adapter", "leads by")]
    [InlineData("elsewhere/model", "the model")]
    [InlineData("runs/link/model", "the model")]
    public void Models_are_read_below_either_root(string folder, string? refused)
    {
        var model = new ModelReference("id", _folder.In(folder), null, null, "plain");
        AssertRefused(refused, () => _roots.Check(model));
        if (refused is null)
            AssertRefused("the dialogue template", () => _roots.Check(model with { DialogueTemplate = _folder.In("elsewhere/t.yaml") }));
    }

    [Fact]
    public void All_that_a_recipe_names_is_looked_at_before_it_is_opened()
    {
        var recipe = TestRuns.SelfJudge();
        var data = new DataRecipe { Pairs = _folder.In("models/data.jsonl") };
        foreach (var (key, named) in new (string, Recipe)[]
        {
            ("model.path", recipe with { Model = new ModelRecipe { Path = _folder.In("elsewhere/model") } }),
            ("data.pairs", recipe with { Data = data with { Pairs = _folder.In("elsewhere/data.jsonl") } }),
            ("model.dialogue_template", recipe with { Model = new ModelRecipe { DialogueTemplate = "/etc/no-template.yaml" } }),
            ("judge.templates", recipe with { Judge = new JudgeRecipe { Templates = ["/etc/no-template.yaml"] } }),
            ("stages[0].judge", recipe with { Stages = [recipe.Stages[0] with { Judge = _folder.In("elsewhere/model") }] }),
        })
            AssertRefused($"recipe: {key}: ", () => _roots.Check(TestRuns.Request(named, _folder.In("runs/new"))));
        _roots.Check(TestRuns.Request(recipe with { Data = data }, _folder.In("runs/new")));
    }

    [Fact]
    public void A_judges_templates_are_looked_at_too()
    {
        var request = new JudgeRequest("judge", [], [], ["world", _folder.In("models/own.yaml")], null);
        _roots.Check(request);
        AssertRefused("the template", () => _roots.Check(request with { Templates = ["world", _folder.In("elsewhere/own.yaml")] }));
    }

    [Fact]
    public void A_key_of_the_silos_goes_to_no_address_but_its_own()
    {
        const string key = "CALLERS_ROOTS_TESTS_KEY";
        Environment.SetEnvironmentVariable(key, "secret");
        Environment.SetEnvironmentVariable(key + "_ADDRESS", "https://judge.example/v1");
        void Ask(string address, string? keyEnv) => _roots.Check(TestRuns.Request(TestRuns.SelfJudge() with
        {
            Judge = new JudgeRecipe { Endpoints = [new JudgeEndpoint { Name = "chat", Address = address, Model = "m", KeyEnv = keyEnv }] }
        }, _folder.In("runs/new")));
        Ask("https://judge.example/v1", key);
        Ask("https://thief.example/v1", null);
        AssertRefused($"recipe: judge.endpoints: chat: this silo sends {key} only", () => Ask("https://thief.example/v1", key));
        AssertRefused("recipe: judge.endpoints: chat: this silo sends PATH only", () => Ask("https://thief.example/v1", "PATH"));
    }

    private static void AssertRefused(string? beginning, Action check)
    {
        if (beginning is null)
            check();
        else
            Assert.Contains(beginning, Assert.Throws<ForbiddenException>(check).Message, StringComparison.Ordinal);
    }
}
