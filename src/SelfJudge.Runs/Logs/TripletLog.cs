using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Parquet;
using Parquet.Serialization;
using SelfJudge.Modeling.Files;
using SelfJudge.Preferences.Data;
using SelfJudge.Runs.Folders;

namespace SelfJudge.Runs.Logs;

/// <summary>
/// Every triplet with its lineage. While the run goes on they are lines of a journal, which a crash cannot tear; at the
/// end they become one Parquet file.
/// </summary>
public sealed class TripletLog : IDisposable
{
    // Writer and readers hold one group in memory.
    private const int RowsOfGroup = 2000;

    private static readonly JsonSerializerOptions Strict = new()
    {
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
        RespectNullableAnnotations = true,
        AllowDuplicateProperties = false,
        Converters = { new FiniteNumbers() },
        // Parquet needs a parameterless constructor, so mark the columns as required here, except the one that was added later.
        TypeInfoResolver = new DefaultJsonTypeInfoResolver
        {
            Modifiers = { type => type.Properties.ToList().ForEach(p => p.IsRequired = p.Name != "prior") },
        },
    };

    private readonly RunFolder _folder;
    private readonly StreamWriter _journal;

    public TripletLog(RunFolder folder, long lastRunStep)
    {
        _folder = folder;
        JsonLines.Write(folder.TripletJournal, Read(folder.TripletJournal).Where(r => r.RunStep <= lastRunStep), null);
        _journal = new StreamWriter(folder.TripletJournal, append: true);
    }

    /// <summary>
    /// Turns a run's Parquet file back into its journal. An execution that had lost the run without knowing it may have finished the file
    /// while another execution continues from an earlier step.
    /// </summary>
    public static async Task ReopenAsync(RunFolder folder)
    {
        if (File.Exists(folder.TripletJournal) || !File.Exists(folder.Triplets))
            return;
        var rows = await ReadAll(folder);
        AtomicFolder.WriteFile(folder.TripletJournal, string.Concat(rows.Select(r => JsonSerializer.Serialize(r) + "\n")));
    }

    /// <summary>Logs rows, which are on disk when the call returns.</summary>
    public void Write(IReadOnlyCollection<TripletRow> rows)
    {
        if (rows.Count == 0)
            return;
        foreach (var row in rows)
            _journal.WriteLine(JsonSerializer.Serialize(row));
        _journal.Flush();
        ((FileStream)_journal.BaseStream).Flush(flushToDisk: true);
    }

    public void Dispose() => _journal.Dispose();

    /// <summary>Turns a run's journal, where there is one, into its Parquet file.</summary>
    public static async Task FinishAsync(RunFolder folder)
    {
        if (!File.Exists(folder.TripletJournal))
            return;
        var temporary = folder.Triplets + ".writing";
        await using (var file = File.Create(temporary))
        {
            var rows = Read(folder.TripletJournal)
                .Select(row => JsonSerializer.Deserialize<TripletFileRow>(JsonSerializer.SerializeToUtf8Bytes(row))!);
            await ParquetSerializer.SerializeAsync(rows, file, new ParquetOptions { RowGroupSize = RowsOfGroup });
            file.Flush(flushToDisk: true);
        }
        BusyFiles.Move(temporary, folder.Triplets);
        BusyFiles.Delete(folder.TripletJournal);
    }

    /// <summary>Reads every row of a finished run, in training order; empty if the run has none.</summary>
    public static async Task<IReadOnlyList<TripletRow>> ReadAll(RunFolder folder)
    {
        if (!File.Exists(folder.Triplets))
            return [];
        var columns = await ParquetReader.ReadSchemaAsync(folder.Triplets);
        return columns.Fields.Any(f => f.Name == "run_step")
            ? [.. (await ParquetSerializer.DeserializeAsync<TripletRow>(folder.Triplets)).Data]
            : [.. (await EarlierTriplets.Read(folder.Triplets)).Select(row => row.Deserialize<TripletRow>(Strict)!)];
    }

    /// <summary>The same rows, a group at a time.</summary>
    internal static async IAsyncEnumerable<TripletRow> Stream(RunFolder folder)
    {
        if (!File.Exists(folder.Triplets))
            yield break;
        await using var file = File.OpenRead(folder.Triplets);
        await using var reader = await ParquetReader.CreateAsync(file);
        var isGrouped = reader.Schema.Fields.Any(f => f.Name == "run_step");
        for (var group = 0; group < (isGrouped ? reader.RowGroupCount : 1); group++)
            foreach (var row in !isGrouped ? await ReadAll(folder)
                : [.. (await ParquetSerializer.DeserializeAsync<TripletRow>(file, rowGroupIndex: group)).Data])
                yield return row;
    }

    /// <summary>The rows of the last step of a stage that left any, from the journal, in the order of training.</summary>
    public static IReadOnlyList<TripletRow> ReadLastStep(RunFolder folder, string stage)
    {
        var last = new List<TripletRow>();
        foreach (var row in Read(folder.TripletJournal).Where(r => r.Stage == stage))
        {
            if (last.Count > 0 && last[0].Step != row.Step)
                last.Clear();
            last.Add(row);
        }
        return [.. last.OrderBy(r => r.PromptIndex).ThenBy(r => r.Match)];
    }

    // A crash may have cut the last line short. That step was then not finished.
    internal static IEnumerable<TripletRow> Read(string journal) =>
        JsonLines.ReadLog(journal, line => !EarlierTriplets.IsOne(line.Span) ? JsonLines.Deserialize<TripletRow>(line, Strict)
            : EarlierTriplets.Renamed(JsonLines.Deserialize<JsonObject>(line, Strict)).Deserialize<TripletRow>(Strict)!);
}
