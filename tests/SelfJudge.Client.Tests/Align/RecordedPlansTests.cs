using System.Globalization;
using SelfJudge.Hosting;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Probes;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Templates;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Client.Tests.Align;

/// <summary>The plans of version 0.5.0, with their notes as comments.</summary>
public sealed class RecordedPlansTests : IDisposable
{
    private readonly PlanFolder _folder = new();

    public static TheoryData<string> Names =>
        [.. Directory.GetFiles(TestData.Path("plans")).Select(file => Path.GetFileNameWithoutExtension(file))];

    private static AlignOptions Sixth => PlanFolder.Llama with { Settings = ["revision=6"] };

    private static AlignOptions Plants => Sixth with { Data = [PlanFolder.Plants], Fill = "label" };

    private AlignOptions Labels =>
        Sixth with { Data = [_folder.Write("labels.csv", "question,answer", 40, n => $"Is {n} due?,kind {n % 3}")] };

    private string Prompts => _folder.Write("it's, new.csv", "prompt", 200, n => $"Tell story {n}");

    private AlignOptions Unlabelled => PlanFolder.Llama with { Prompts = Prompts };

    private AlignOptions Graded => Unlabelled with { Graders = ["regex:[a-m]$"] };

    public void Dispose() => _folder.Dispose();

    [Theory]
    [MemberData(nameof(Names))]
    public async Task A_plan_stays_as_it_was_released(string name)
    {
        CultureInfo.CurrentCulture = CultureInfo.InvariantCulture;
        var recipe = await _folder.Plan(await OptionsOf(name), new(name == "card" ? "cuda:0" : "cpu"));

        var notes = _folder.Said.SelectMany(note => note.Split('\n')).Select(line => $"# {line}\n");
        var plan = (string.Concat(notes) + RecipeFile.RenderChosen(recipe)).ReplaceLineEndings("\n")
            .Replace(_folder.Root, "FOLDER").Replace(TestData.RepositoryRoot(), "REPOSITORY").Replace('\\', '/');
        var file = TestData.Path($"plans/{name}.yaml");
        if (Environment.GetEnvironmentVariable("SELFJUDGE_RECORD_PLANS") == "1")
            await File.WriteAllTextAsync(file, plan);
        Assert.Equal(await File.ReadAllTextAsync(file), plan);
    }

    [Fact]
    public async Task Numbers_reach_the_recipe_in_any_culture()
    {
        CultureInfo.CurrentCulture = new("") { NumberFormat = { NumberDecimalSeparator = "," } };
        var recipe = await _folder.Plan(Unlabelled with { Model = ModelWithProbe(), Kl = 2.5 });
        Assert.Equal(2.5, recipe.Stages[0].Kl);
        Assert.Equal(0.25, recipe.Judge.Probe.Relevance);
    }

    private async Task<AlignOptions> OptionsOf(string name) => name switch
    {
        "pairs" => Pairs(200),
        "few-pairs" => Pairs(20) with { Prompts = Prompts, Thinking = false, TopLayers = true },
        "many-pairs" => Pairs(2400) with { Time = TimeSpan.FromHours(3) },
        "card" => Pairs(2400),
        "pointwise" => Pairs(200) with { JudgeForm = JudgeForm.Pointwise, Kl = 2.5 },
        "only-judge" => Pairs(200) with { Kl = 0 },
        "own-recipe" => Pairs(200) with { Recipe = "grpo-lora", Graders = Graded.Graders },
        "columns" => PlanFolder.Llama with
        {
            Data = [.. "ab".Select(x => _folder.Write($"{x}.csv", "q: 1,null,b", 50, n => $"{x} {n}?,Yes {n},No"))],
            Columns = new() { Prompt = "q: 1", Chosen = "null", Rejected = "b" },
            Settings = ["data.sources.1.weight=2", "stages.Self-Judge.steps=9"],
        },
        "grader" => Graded with { Kl = 2.5, Settings = ["judge.graders.0.weight=0.5"] },
        "graded-pairs" => Pairs(200) with { Graders = Graded.Graders },
        "teacher" => Graded with { Teachers = ["wise=regex:e"], Labels = 30 },
        "lone-teacher" =>
            Unlabelled with { Teachers = ["regex:e"], Labels = 30, Settings = ["stages.0.teacher.alone=true"] },
        "person" => Unlabelled with { Teachers = ["me"], Labels = 20 },
        "kept-probe" => Unlabelled with { Model = ModelWithProbe() },
        "adopted-probe" => Pairs(200) with { Model = ModelWithProbe(), Recipe = "graded" },
        "continued" => await _folder.After(Pairs(200)),
        "continued-teacher" =>
            await _folder.After(Pairs(200)) with { Prompts = Prompts, Teachers = ["regex:e"], Labels = 9, Kl = 7.5 },
        "continued-timed" => await _folder.After(Graded) with { Prompts = Prompts, Time = TimeSpan.FromMinutes(20) },
        "sheet" => Plants,
        "sheet-timed" => Plants with { Time = TimeSpan.FromMinutes(4), System = "Write: a label", TopLayers = true },
        "sheet-set" => Plants with
        {
            From = ["name,plant", "colour"],
            JudgeForm = JudgeForm.Faithfulness,
            Settings = ["revision=6", "stages.SFT.epochs=2", "task.held_out=0.1"],
        },
        "labels" => Labels,
        "labels-graded" => Labels with { Graders = Graded.Graders, Prompts = Prompts },
        "more-labels" => await _folder.After(Labels) with
        {
            Data = [_folder.Write("more.csv", "question,answer", 6, n => $"Is {n + 38} due?,kind 4")],
        },
        "corrections" => await _folder.After(Plants) with
        {
            Data = [_folder.Write("corrected.csv", $"{File.ReadLines(PlanFolder.Plants).First()},answer_hash", 9,
                n => $"N-{n},Star {n},rose,red,,,,,,A red rose {n % 2}.,{AnswerHash.Of("", "A red rose 0.")}")],
            Time = TimeSpan.FromMinutes(2),
        },
        _ => throw new ArgumentException($"no options are called {name}"),
    };

    private AlignOptions Pairs(int count) => PlanFolder.Llama with
    {
        Data = [_folder.Write("pairs.csv", "prompt,chosen,rejected", count, n => $"Say {n},It is {n}.,No.")],
    };

    private string ModelWithProbe()
    {
        var model = Directory.CreateDirectory(Path.Combine(_folder.Root, "model")).FullName;
        foreach (var file in Directory.GetFiles(PlanFolder.Llama.Model))
            File.Copy(file, Path.Combine(model, Path.GetFileName(file)));
        var probe = new Probe
        {
            ReaderPath = PlanFolder.Llama.Model,
            RelevanceWeight = 0.25,
            Preference = new(new([], []), Spread: 1, Pairs: 50, Accuracy: 0.8),
        };
        File.WriteAllText(Path.Combine(model, "probe.json"), probe.ToJson());
        return model;
    }
}
