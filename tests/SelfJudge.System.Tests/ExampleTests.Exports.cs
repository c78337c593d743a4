using SelfJudge.Tests.Shared;

namespace SelfJudge.SystemTests;

/// <summary>What leaves the house with a taught model.</summary>
public sealed partial class ExampleTests
{
    [SlowFact]
    public async Task An_export_answers_as_its_run_does_and_has_neither_examples_nor_paths()
    {
        await Succeed([.. Align("shop"), "--data", _folder.Write("a.csv", Plants[..81]), "--fill", "label", .. Brief,
            "--system", "Write a label."]);
        await Succeed("convert", "--model", "shop", "--merge", "--out", "merged");
        await Succeed("convert", "--model", "shop", "--adapter-only", "--out", "alone");
        Assert.Contains("of your examples as plain text",
            await Succeed("convert", "--model", "shop", "--adapter-only", "--with-examples", "--out", "own"));

        var learned = Rows("shop/examples.jsonl").First(row => (bool?)row["is_held_out"] != true);
        foreach (var secret in new[] { $"{learned["answer"]}", _folder.Path, TestData.RepositoryRoot() })
        {
            Assert.Contains(secret, TextOf("own"));
            Assert.DoesNotContain(secret, TextOf("merged") + TextOf("alone"));
        }
        Assert.Contains("Write a label.", File.ReadAllText(_folder["alone/chat_template.jinja"]));
        foreach (var model in new[] { "shop", "merged" })
            await Succeed("submit", "plants.csv", "--model", model, "--samples", "1", "--out", $"{model}.jsonl");
        Assert.Equal(Cells("shop.jsonl", "answer"), Cells("merged.jsonl", "answer"));

        string TextOf(string export) => string.Concat(Directory.GetFiles(_folder[export]).Select(File.ReadAllText));
    }
}
