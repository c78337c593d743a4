using SelfJudge.Runs.Graders;

namespace SelfJudge.Answering.Answers;

/// <summary>
/// Keeps rows that cost money beside a job's file until the job is done. A row may be finished long before its
/// turn to be written, and a job that stops meanwhile must not pay for it again.
/// </summary>
/// <param name="keyOf">All that decides the row of a place.</param>
internal sealed class PaidRows<TRow>(string file, Func<int, string> keyOf, Func<TRow, string> toJson,
    Func<string, TRow> parse)
{
    // How long requests that are under way may take to arrive after another has failed.
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(10);

    private readonly string _path = file + ".paid";

    private Dictionary<string, string> Kept => field ??=
        new AppendedRows<Row>(_path).Read().DistinctBy(row => row.Key).ToDictionary(row => row.Key, row => row.Json);

    /// <param name="abandoned">Cancelled when another row has failed.</param>
    /// <param name="cancellation">The user's, which does not wait.</param>
    public async Task<TRow> Get(int place, Func<int, CancellationToken, Task<TRow>> make, CancellationToken abandoned,
        CancellationToken cancellation)
    {
        var key = Answerer.HashOf($"{place} {keyOf(place)}");
        if (Kept.TryGetValue(key, out var json))
            return parse(json);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        await using var grace = abandoned.Register(() => stop.CancelAfter(Grace));
        var made = await make(place, stop.Token);
        new AppendedRows<Row>(_path).Append(new Row(key, toJson(made)));
        return made;
    }

    public void Delete() => File.Delete(_path);

    private sealed record Row(string Key, string Json);
}
