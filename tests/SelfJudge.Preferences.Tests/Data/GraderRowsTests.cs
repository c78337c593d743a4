using System.Text.Json;
using System.Text.Json.Nodes;
using Parquet.Serialization;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Preferences.Tests.Data;

public sealed class GraderRowsTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("selfjudge-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void A_recipe_that_names_only_a_column_of_prompts_can_be_stored()
    {
        var recipe = RecipeFile.Load(Path.Combine(TestData.RepositoryRoot(), "recipes", "grpo-lora.yaml"),
            ["data.pairs=a.csv", "data.columns.prompt=q"]);
        File.WriteAllText(In("yaml"), RecipeFile.Render(recipe));
        Assert.Equal(new ColumnPaths { Prompt = "q" }, RecipeFile.LoadOfRun(In("yaml")).Data.Columns);
    }

    [Fact]
    public async Task A_grader_gets_the_same_row_from_every_format()
    {
        var random = new Random(1);
        T Any<T>(params T[] values) => values[random.Next(values.Length)];
        for (var trial = 0; trial < 20; trial++)
        {
            var rows = Enumerable.Range(0, 5).Select(i => new Row(Any("12", "a, b", "é\nx"), i == 0 ? "007" : Any("8", "1.5", "NA"),
                i == 0 ? 1 : Any<long?>(null, -3, random.NextInt64()), Any(2, -1e-9, random.NextDouble()), Any(true, false))).ToList();
            File.WriteAllLines(In("jsonl"), rows.Select(row => JsonSerializer.Serialize(row)));
            File.WriteAllText(In("json"), JsonSerializer.Serialize(rows));
            File.WriteAllLines(In("csv"), rows.Select(r => FormattableString.Invariant($"\"{r.Prompt}\",{r.Code},{r.N},{r.Share},{r.Hard}"))
                .Prepend("Prompt,Code,N,Share,Hard"));
            await ParquetSerializer.SerializeAsync(rows, In("parquet"));
            Assert.All(["jsonl", "json", "csv", "parquet"], format =>
            {
                Assert.Equal(rows, Read(format).Select(row => row.Deserialize<Row>()));
                Assert.Equal(Read("jsonl"), Read(format), JsonNode.DeepEquals);
            });
        }
    }

    private string In(string format) => Path.Combine(_folder, $"rows.{format}");

    private List<JsonNode?> Read(string format) =>
        [.. PreferenceFiles.StreamPromptsWithRows(In(format), new DataReport()).Select(row => JsonNode.Parse(row.Prompt[^1].Row!))];

    private sealed record Row(string Prompt, string Code, long? N, double Share, bool Hard);
}
