using Parquet;
using Parquet.Serialization;
using SelfJudge.Runs.Folders;

namespace SelfJudge.Runs.Logs;

/// <summary>Reads the triplets of a run, finished or not, without holding all of them in memory.</summary>
internal static class TripletReader
{
    /// <summary>Streams the triplets in the order of training.</summary>
    public static async IAsyncEnumerable<TripletRow> Stream(RunFolder folder)
    {
        if (File.Exists(folder.TripletJournal) || !File.Exists(folder.Triplets))
        {
            foreach (var row in TripletLog.Read(folder.TripletJournal))
                yield return row;
            yield break;
        }
        await using var file = await ParquetReader.CreateAsync(folder.Triplets);
        for (var group = 0; group < file.RowGroupCount; group++)
        {
            // Earlier versions wrote one group, in columns of their own.
            IEnumerable<TripletRow> rows = file.RowGroupCount == 1 ? await TripletLog.ReadAll(folder)
                : (await ParquetSerializer.DeserializeAsync<TripletRow>(folder.Triplets, null, group)).Data;
            foreach (var row in rows)
                yield return row;
        }
    }
}
