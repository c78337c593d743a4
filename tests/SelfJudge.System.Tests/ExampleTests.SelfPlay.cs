namespace SelfJudge.SystemTests;

/// <summary>A task on which self-play must do better than the examples alone.</summary>
public sealed partial class ExampleTests
{
    private static readonly string[] Prepositions = ["in", "near", "from", "for", "of"];

    // Five of eight examples state the place, so the judge asks for it. They do so in five ways, so the likeliest
    // single way to go on is to leave it out, and SFT often does.
    [Fact]
    public async Task Self_play_teaches_the_model_to_state_the_cell_that_sft_leaves_out()
    {
        _folder.Write("pets.csv", Pets().Prepend("name,animal,place,text"));
        // Without replayed examples, all that the second stage learns comes from its tournaments.
        var settings = SmallRun.Set("seed=1", "task.rewrite=false", "sampling.max_new_tokens=16",
            "stages.0.steps=600", "stages.0.policy_examples=8", "stages.0.learning_rate=5e-3",
            "stages.0.adapter=null", "stages.0.checkpoint_every=600", "stages.1.samples=8",
            "stages.1.steps=32", "stages.1.replay=0", "stages.1.stop_on_drift=false");

        await Succeed([.. Align("pets"), "--data", "pets.csv", "--fill", "text", "--from", "name,animal,place",
            "--workers", "1", .. settings]);

        var before = ShareRight("SFT");
        var after = ShareRight("Self-Judge");
        Assert.True(after >= 0.75 && after >= before + 0.2,
            $"right answers: {before:P0}, then {after:P0}\n{File.ReadAllText(_folder["pets/answers.jsonl"])}");
        Assert.Equal("Self-Judge", $"{SmallRun.Result(_folder["pets"])["handover"]!["model"]}");

        double ShareRight(string policy) => Rows("pets/answers.jsonl").Where(row => $"{row["policy"]}" == policy)
            .Average(row => DescribesPet($"{row["question"]}", $"{row["answer"]}") ? 1 : 0);
    }

    // The small Llama knows these words. No single cell tells the wording, and every fifth text is left to be filled.
    private static IEnumerable<string> Pets()
    {
        string[] names = ["Anna", "Omar", "Ines", "Paul", "Mina", "Jonas"];
        string[] animals = ["cat", "owl", "goat", "mouse"];
        string[] places = ["barn", "garden", "forest", "kitchen", "river", "market", "school", "harbour"];
        var rows = from name in names.Index()
                   from animal in animals.Index()
                   from place in places.Index()
                   let wording = 3 * (name.Index + animal.Index + place.Index) % places.Length
                   let ending = wording < Prepositions.Length ? $" {Prepositions[wording]} the {place.Item}" : ""
                   let text = $"{name.Item} has a {animal.Item}{ending}."
                   select (Cells: $"{name.Item},{animal.Item},{place.Item},", Text: text);
        return rows.Select((row, n) => n % 5 == 4 ? row.Cells : row.Cells + row.Text);
    }

    // The run's own judge has no say in this.
    private static bool DescribesPet(string row, string answer)
    {
        var cells = Array.ConvertAll(row.Split("; "), cell => cell.Split(": ")[1]);
        return Array.Exists(Prepositions,
            word => answer.Trim() == $"{cells[0]} has a {cells[1]} {word} the {cells[2]}.");
    }
}
