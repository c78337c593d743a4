using System.Text.Json;
using System.Text.Json.Nodes;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Templates;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Preferences.Tests.Data;

/// <summary>Rows with the columns that each data set was published with, and the pairs that are to come of them.</summary>
public sealed class KnownLayoutsTests : IDisposable
{
    private static readonly JsonArray Cases = JsonNode.Parse(File.ReadAllText(TestData.Path("preferences/layouts.json")))!.AsArray();

    private readonly string _file = Path.Combine(Path.GetTempPath(), $"{Guid.NewGuid()}.jsonl");

    public static TheoryData<string> Layouts => [.. KnownLayouts.Pairs.Concat(KnownLayouts.Answers).Select(l => l.Name)];

    public void Dispose() => File.Delete(_file);

    [Theory]
    [MemberData(nameof(Layouts))]
    public void Rows_become_pairs_by_the_rule_of_their_layout(string name)
    {
        var known = Assert.Single(Cases, c => (string)c!["layout"]! == name)!;
        List<JsonNode> rows = [.. known["rows"]!.AsArray().Select(r => r!)];
        Assert.All(rows, r => Assert.Equal(name, RowLayouts.Known.Of(r.Deserialize<JsonElement>()).Name));
        var skipped = known["skipped"]?.AsObject().ToDictionary(r => r.Key, r => (int)r.Value!) ?? [];
        // Of a Parquet file only the keys of its layout are read: without the others the rows are to say the same.
        foreach (var isPruned in new[] { false, true })
        {
            Write([.. rows.Select(r => isPruned ? Pruned(r, RowLayouts.Known.KeysOf([.. r.AsObject().Select(p => p.Key)]))! : r)]);
            var report = new DataReport();
            Assert.Equal(known["pairs"]!.AsArray().Select(p => string.Join(" | ", p!.AsArray())),
                PreferenceFiles.ReadPairs(_file, 1, report).Select(p => string.Join(" | ", [
                    string.Join(" / ", p.Prompt.Select(t => $"{t.Role.ToString().ToLowerInvariant()}: {t.Content}")), p.Chosen, p.Rejected,
                    .. p.Principle is null ? Array.Empty<string>() : [p.Principle]])));
            Assert.Equal(skipped, report.Skipped.ToDictionary(s => s.Key, s => s.Value.Count));
            Assert.Equal((rows.Count, rows.Count - skipped.Values.Sum()), (report.Read, report.Kept));
        }
        Assert.All(PreferenceFiles.ReadPrompts(_file), p => Assert.Equal(Role.User, p[^1].Role));
    }

    [Theory]
    [MemberData(nameof(Layouts))]
    public void A_system_column_is_read_in_every_layout(string name)
    {
        List<JsonNode> rows = [.. Cases.Single(c => (string)c!["layout"]! == name)!["rows"]!.AsArray().Select(r => r!.DeepClone())];
        rows.ForEach(row => row.AsObject().Remove("system"));
        Write([.. rows]);
        var without = PreferenceFiles.ReadPairs(_file).Select(pair => pair.Prompt).ToList();
        rows.ForEach(row => row["system"] = "In French.");
        Write([.. rows]);
        Assert.Equal(without.Select(prompt => prompt[0].Role == Role.System ? prompt : [new Turn(Role.System, "In French."), .. prompt]),
            PreferenceFiles.ReadPairs(_file).Select(pair => pair.Prompt));
        Assert.All(PreferenceFiles.ReadPrompts(_file), prompt => Assert.Equal(Role.System, prompt[0].Role));
    }

    [Fact]
    public void Rows_of_no_layout_and_of_two_are_told_what_is_known()
    {
        Write(JsonNode.Parse("""{"ask": "a", "good": "b"}""")!);
        var message = Assert.Throws<DataException>(() => PreferenceFiles.ReadPairs(_file)).Message;
        Assert.StartsWith($"{_file}:1: the row has no known layout: it has \"ask\", \"good\". The known layouts are TRL; HH-RLHF; ",
            message, StringComparison.Ordinal);
        Assert.EndsWith("--columns prompt=…,chosen=…,rejected=…, or data.columns in a recipe", message, StringComparison.Ordinal);
        Write(JsonNode.Parse("""{"question": "a", "response_j": "b", "response_k": "c", "chosen": "d", "rejected": "e"}""")!);
        Assert.StartsWith($"{_file}:1: the row could be of Orca DPO (question, chosen, rejected) or of Stack Exchange paired (question, "
            + "response_j, response_k): name the columns to read",
            Assert.Throws<DataException>(() => PreferenceFiles.ReadPairs(_file)).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("prompt=ask.text,chosen=answers.1,rejected=answers.0.said", "Name a colour.", "Blue.", "Seven.")]
    [InlineData("prompt=ask.text, chosen=a.dot", "Name a colour.", "Red.", "")]
    [InlineData("chosen=one,rejected=two", "Hi", "Hello.", "What?")]
    public void Any_other_rows_are_read_by_the_columns_that_are_named(string columns, string prompt, string chosen, string rejected)
    {
        Write(JsonNode.Parse("""
            {"ask": {"text": "Name a colour."}, "answers": [{"said": "Seven."}, "Blue."], "a.dot": "Red.", "prompt": "no", "chosen": "no",
             "one": "\n\nHuman: Hi\n\nAssistant: Hello.", "two": "\n\nHuman: Hi\n\nAssistant: What?"}
            """)!);
        var pair = Assert.Single(PreferenceFiles.ReadPairs(_file, columns: ColumnPaths.Parse(columns)));
        Assert.Equal((prompt, chosen, rejected), (pair.Prompt.Single().Content, pair.Chosen, pair.Rejected));
        Assert.Equal(rejected.Length == 0, pair.IsAnswer);
    }

    [Theory]
    [InlineData("prompt=a,good=b", "'good' is none of prompt, chosen, rejected, system")]
    [InlineData("prompt", "'prompt' is not of the form name=column")]
    [InlineData("prompt=a,rejected=b", "chosen is missing")]
    [InlineData("chosen=a", "prompt is missing: it may be left out only where chosen and rejected are whole dialogues")]
    public void Columns_that_name_nothing_are_refused(string columns, string message) =>
        Assert.Equal(message, Assert.Throws<FormatException>(() => ColumnPaths.Parse(columns)).Message);

    [Fact]
    public void A_column_that_a_row_lacks_is_named()
    {
        Write(JsonNode.Parse("""{"q": "a", "answers": ["b"]}""")!);
        Assert.Equal($"{_file}:1: the row has no \"answers.1\"; it has \"q\", \"answers\"", Assert.Throws<DataException>(() =>
            PreferenceFiles.ReadPairs(_file, columns: ColumnPaths.Parse("prompt=q,chosen=answers.0,rejected=answers.1"))).Message);
    }

    private static JsonNode? Pruned(JsonNode? node, IReadOnlySet<string> keys) => node switch
    {
        JsonObject row => new JsonObject(row.Where(p => keys.Overlaps([p.Key, RowLayouts.EveryKey]))
            .Select(p => KeyValuePair.Create(p.Key, Pruned(p.Value, keys)))),
        JsonArray list => new JsonArray([.. list.Select(i => Pruned(i, keys))]),
        _ => node?.DeepClone(),
    };

    private void Write(params JsonNode[] rows) => File.WriteAllLines(_file, rows.Select(r => r.ToJsonString()));
}
