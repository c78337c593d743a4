namespace SelfJudge.Answering.Answers;

/// <summary>
/// Makes the rows that a file of JSON Lines still lacks, several at a time, and appends each as soon as it may. A command that was
/// stopped reads what is there with <see cref="ResultLines"/> and runs the job for the rest.
/// </summary>
/// <param name="lineOf">A row as JSON.</param>
/// <param name="failure">The message for a row that failed, from its place and the reason.</param>
internal sealed class ResumableJob<TRow>(string file, Func<TRow, string> lineOf, Func<int, string, string> failure)
{
    /// <inheritdoc cref="WorkWindow.AtOnce"/>
    public required int AtOnce { get; init; }

    /// <inheritdoc cref="WorkWindow.AtFirst"/>
    public int? AtFirst { get; init; }

    /// <inheritdoc cref="WorkWindow.IsOrdered"/>
    public required bool IsOrdered { get; init; }

    /// <summary>Where the rows go, if the caller has opened that.</summary>
    public TextWriter? Output { get; init; }

    /// <summary>Null if a row that was made but not written costs only time.</summary>
    public PaidRows<TRow>? Paid { get; init; }

    /// <param name="places">The rows to make.</param>
    /// <param name="make">Makes the row of a place. It must end when it is cancelled, because the job waits for it.</param>
    /// <param name="written">Is given each row once it is in the file, never two at a time.</param>
    /// <exception cref="UserError">The file cannot be written, or a row failed.</exception>
    public async Task Run(IEnumerable<int> places, Func<int, CancellationToken, Task<TRow>> make, Action<TRow> written,
        CancellationToken cancellation)
    {
        await using var own = Output is null ? ResultLines.Append(file) : null;
        var window = new WorkWindow { AtOnce = AtOnce, AtFirst = AtFirst, IsOrdered = IsOrdered };
        await window.Run(places.ToList().ToAsyncEnumerable(), (place, stop) => Make(place, Get, stop), Write, cancellation);
        Paid?.Delete();

        Task<TRow> Get(int place, CancellationToken stop) => Paid?.Get(place, make, stop, cancellation) ?? make(place, stop);

        async Task Write(TRow row)
        {
            await (Output ?? own!).WriteLineAsync(lineOf(row));
            written(row);
        }
    }

    private async Task<TRow> Make(int place, Func<int, CancellationToken, Task<TRow>> make, CancellationToken cancellation)
    {
        try
        {
            return await make(place, cancellation);
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            // What breaks while the user stops the command is no failure of the row.
            cancellation.ThrowIfCancellationRequested();
            throw new UserError(failure(place, e.Message));
        }
    }
}
