using SelfJudge.Answering;
using SelfJudge.Client.Data;
using SelfJudge.Preferences.Data.Tasks;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Tasks;

namespace SelfJudge.Client.Tests.Align;

/// <summary>Sheets that were not made for their task.</summary>
public sealed class ShopExportTests : IDisposable
{
    private static readonly string[] Colours = ["red", "blue", "green"], Sizes = ["S", "M", "L", "XL"];

    private readonly PlanFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_text_that_all_sizes_share_is_one_example_and_no_label()
    {
        var recipe = await Plan("size,name,colour,text", 80, n => $"{Sizes[n % 4]},{Described(n / 4)}");
        Assert.Equal(AnswerKind.Text, recipe.Task!.Answers);
        Assert.Equal(["name", "colour"], recipe.Task.From);
        Assert.Equal(20, new ExampleData(recipe).Examples.Count);
    }

    [Fact]
    public async Task Rows_that_only_share_a_products_handle_get_no_text()
    {
        var recipe = await Plan("handle,size,name,colour,text", 96,
            n => $"h{n / 4},{Sizes[n % 4]},{(n % 4 > 0 ? ",," : n < 80 ? Described(n / 4) : Blank(n / 4))}");
        Assert.Equal(4, new ExampleData(recipe).PromptCount);
    }

    [Fact]
    public async Task Rows_that_extend_a_products_code_get_no_text()
    {
        var recipe = await Plan("sku,name,colour,text", 96, n => n % 4 > 0 ? $"A{n / 4}-{Sizes[n % 4]},{Blank(n / 4)}"
            : $"A{n / 4},{(n < 80 ? Described(n / 4) : Blank(n / 4))}");
        Assert.Equal(4, new ExampleData(recipe).Rows.Count(row => row is { Given: null, Error: null }));
    }

    [Fact]
    public async Task Bookkeeping_and_excerpts_of_the_answer_stay_out_of_the_record()
    {
        var recipe = await Plan("status,picture,changed,teaser,name,colour,text", 24,
            n => $"active,https://example.com/{n % 5}.jpg,2026-01-02 1{n % 4}:00,{Text(n)[..45]},{Described(n)}");
        Assert.Equal(["name", "colour"], recipe.Task!.From);
    }

    [Theory]
    [InlineData("TBD")]
    [InlineData("<p>Coming soon!</p>")]
    [InlineData("Lorem ipsum dolor sit amet")]
    [InlineData("Text folgt")]
    public async Task A_placeholder_counts_as_blank(string placeholder)
    {
        var data = new ExampleData(
            await Plan("name,colour,text", 26, n => n < 20 ? Described(n) : Blank(n) + placeholder));
        Assert.Equal((20, 6), (data.Examples.Count, data.PromptCount));
    }

    [Fact]
    public async Task Among_labels_not_applicable_is_an_answer()
    {
        var recipe = await Plan("name,colour,text", 24, n => Blank(n) + (n % 2 == 0 ? "n/a" : "fragile"));
        Assert.Contains("n/a", new ExampleData(recipe).Card.Labels!);
    }

    [Fact]
    public async Task One_very_long_text_is_named_and_left_out()
    {
        var essay = string.Concat(Enumerable.Repeat(" It is fine.", 900));
        var recipe = await Plan("name,colour,text", 24, n => Described(n) + (n == 5 ? essay : ""));
        Assert.Equal(23, new ExampleData(recipe).Examples.Count);
        Assert.Contains("a.csv:7", string.Concat(_folder.Said));
    }

    [Fact]
    public void Picked_rows_have_each_column_and_each_yes_and_no()
    {
        var sheet = _folder.Write("a.csv", "folds,arms,name,colour,text", 200,
            n => $"{(n == 77 ? "yes" : "no")},{(n == 150 ? "padded" : "")},{Blank(n)}");
        var picked = Path.Combine(_folder.Root, "picked.csv");

        DataPickCommand.Run(sheet, "text", [], 10, picked);

        var lines = File.ReadLines(picked).Select(line => line.Replace("\"", "")).ToList();
        Assert.Equal(11, lines.Distinct().Count());
        Assert.Contains($"yes,,{Blank(77)}", lines);
        Assert.Contains($"no,padded,{Blank(150)}", lines);
        Assert.Throws<UserError>(() => DataPickCommand.Run(sheet, "text", [], 10, picked));
    }

    private static string Name(int n) => $"B{(char)('a' + n / 26)}{(char)('a' + n % 26)}o";

    private static string Text(int n) => $"The {Name(n)} is a {Colours[n % 3]} stool that we make by hand for you.";

    private static string Blank(int n) => $"{Name(n)},{Colours[n % 3]},";

    private static string Described(int n) => Blank(n) + Text(n);

    private Task<Recipe> Plan(string header, int rows, Func<int, string> row) =>
        _folder.Plan(PlanFolder.Llama with { Data = [_folder.Write("a.csv", header, rows, row)], Fill = "text" });
}
