using System.Text.Json;

namespace SelfJudge.Answering.Answers;

/// <summary>A line of a sheet's file.</summary>
internal interface ISheetRow
{
    int Key { get; }

    /// <summary>Everything that decides the row, by its hash.</summary>
    string Job { get; }
}

/// <summary>
/// Rows that have keys, in a file. Each is written when it is finished, so a slow one holds back no other, and a file that has some
/// already is completed.
/// </summary>
/// <param name="jobs">The key and the job of each row, in order.</param>
/// <param name="noun">What a row is called in messages.</param>
internal sealed class Sheet<TRow>(IReadOnlyList<(int Key, string Job)> jobs, string file, string noun)
    where TRow : class, ISheetRow
{
    private readonly Dictionary<int, TRow> _rows = [];

    /// <summary>Whether a row may cost money.</summary>
    public bool IsPaidFor { get; init; }

    /// <summary>In the order of the jobs, once all are done.</summary>
    public IReadOnlyList<TRow> Rows => [.. jobs.Select(job => _rows[job.Key])];

    /// <summary>Reads the rows that the file holds, and returns their number.</summary>
    /// <param name="isWhole">Whether a row that was read can be used.</param>
    /// <exception cref="UserError">The file is damaged, or was made in another way.</exception>
    public int ReadDone(Func<TRow, bool> isWhole)
    {
        var wanted = jobs.ToDictionary();
        foreach (var row in ResultLines.Read(file, "{\"key\":", Parse))
            _rows[row.Key] = row;
        return _rows.Count;

        TRow Parse(int index, string line)
        {
            try
            {
                if (JsonSerializer.Deserialize<TRow>(line, PromptResult.Json) is not { } row || !isWhole(row))
                    throw new JsonException("a part of it is missing.");
                return wanted.GetValueOrDefault(row.Key) == row.Job ? row
                    : throw new UserError($"{file}:{index + 1}: made with other questions, or another model, template, sampling, number "
                        + "of samples or seed; name another folder with --out");
            }
            catch (JsonException e)
            {
                throw new UserError($"{file}:{index + 1}: the {noun} cannot be read: {e.Message} Delete that line, or name another folder "
                    + "with --out");
            }
        }
    }

    /// <summary>Makes the rows that are left.</summary>
    /// <param name="make">Is given the place of a row's job.</param>
    /// <param name="progress">Is told how many rows the file holds, after each.</param>
    /// <exception cref="UserError">A row failed.</exception>
    public Task Complete(Func<int, CancellationToken, Task<TRow>> make, int atOnce, Action<int> progress, CancellationToken cancellation)
    {
        var job = new ResumableJob<TRow>(file, ToJson, (place, reason) =>
            $"{noun} {jobs[place].Key} failed: {reason}\nthe {noun}s so far are in {file}; the same command goes on")
        {
            AtOnce = atOnce,
            IsOrdered = false,
            Paid = !IsPaidFor ? null
                : new(file, place => jobs[place].Job, ToJson, json => JsonSerializer.Deserialize<TRow>(json, PromptResult.Json)!),
        };
        var missing = Enumerable.Range(0, jobs.Count).Where(place => !_rows.ContainsKey(jobs[place].Key));
        return job.Run(missing, (place, stop) => make(place, stop).WaitAsync(stop), Keep, cancellation);

        static string ToJson(TRow row) => JsonSerializer.Serialize(row, PromptResult.Json);

        void Keep(TRow row)
        {
            _rows[row.Key] = row;
            progress(_rows.Count);
        }
    }
}
