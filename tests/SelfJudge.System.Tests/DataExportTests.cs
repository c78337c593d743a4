using System.Globalization;
using SelfJudge.SystemTests.Processes;
using SelfJudge.Tests.Shared;

namespace SelfJudge.SystemTests;

public sealed class DataExportTests(UninterruptedRun uninterrupted) : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [SlowFact]
    public async Task A_runs_triplets_are_exported_and_every_command_reads_them()
    {
        var run = await uninterrupted.Folder;
        var (triplets, pairs) = ((await SmallRun.Triplets(run)).Count, 0);
        foreach (var file in new[] { "pairs.jsonl", "pairs.parquet" })
        {
            var exported = await _folder.Client("data", "export", run, "--out", _folder[file]);
            Assert.True(exported.ExitCode == 0, exported.ToString());
            // Where both responses are the same, there is nothing to learn.
            Assert.InRange(pairs = int.Parse(exported.Output.Split(' ')[0], CultureInfo.InvariantCulture), 1, triplets);
            Assert.StartsWith($"{pairs} pairs in {_folder[file]}, of {triplets} rows", exported.Output, StringComparison.Ordinal);
        }
        foreach (var (data, rows) in new[] { (_folder["pairs.jsonl"], pairs), (_folder["pairs.parquet"], pairs),
            (Path.Combine(run, "triplets.parquet"), triplets) })
        {
            var inspected = await _folder.Client("data", "inspect", "--data", data);
            Assert.StartsWith($"rows: {rows} read, {pairs} kept, {pairs} pairs", inspected.Output, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task What_cannot_be_exported_is_said_and_leaves_no_file()
    {
        var answers = _folder.Write("answers.jsonl", """{"instruction": "why ?", "output": "so ."}""");
        var pairs = _folder.Write("pairs.jsonl",
            """{"prompt": [{"role": "system", "content": "x"}, {"role": "user", "content": "why ?"}], "chosen": "so .", "rejected": "no ."}""");
        foreach (var (source, output, message) in new[]
        {
            (answers, "new.jsonl", $"{answers} has no pair to write: its answers have no rejected counterpart"),
            (pairs, "new.csv", $"--out {_folder["new.csv"]}: give it a name that ends with .jsonl or .parquet"),
            (pairs, "answers.jsonl", $"--out {answers} is there already: name another file, or delete it"),
            (pairs, "new.jsonl", "a prompt has 2 turns, and a plain text holds a single one; it ends with: why ?"),
        })
        {
            var ended = await _folder.Client("data", "export", source, "--plain", "--out", _folder[output]);
            Assert.Equal((1, message + "\n"), (ended.ExitCode, ended.Errors));
        }
        Assert.Equal([answers, pairs], Directory.GetFiles(_folder.Path).Where(f => f.Contains('.')).Order());
    }
}
