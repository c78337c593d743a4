using System.Runtime.ExceptionServices;
using SelfJudge.Modeling.Files;
using SelfJudge.Preferences.Data;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Client.Tests;

public sealed class BusyFilesTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Refusals_are_waited_out_and_other_errors_are_not()
    {
        var inUse = new IOException("in use", unchecked((int)0x80070020));
        Queue<Exception> errors = new([new UnauthorizedAccessException(), inUse, new FileNotFoundException()]);
        Assert.Throws<FileNotFoundException>(() => BusyFiles.Repeat("a", () => throw errors.Dequeue(), _ => { }));
    }

    [Fact]
    public void A_file_that_stays_busy_is_named_after_ten_seconds()
    {
        var waited = TimeSpan.Zero;
        var failure = Assert.Throws<IOException>(() =>
            BusyFiles.Repeat("answers.xlsx", () => throw new UnauthorizedAccessException(), pause => waited += pause));
        Assert.StartsWith("answers.xlsx is in use or protected: close", failure.Message);
        Assert.Equal(10, waited.TotalSeconds, tolerance: 0.1);
    }

    [Fact]
    public void An_operation_is_done_once_as_soon_as_its_file_is_free()
    {
        var pauses = 0;
        var done = 0;
        BusyFiles.Repeat("a", () => done += pauses < 3 ? throw new UnauthorizedAccessException() : 1, _ => pauses++);
        Assert.Equal((3, 1), (pauses, done));
    }

    [Fact]
    public void A_file_is_replaced_although_somebody_was_reading_it()
    {
        var file = _folder.In("state");
        File.WriteAllText(file, "old");
        using var reader = File.OpenText(file);
        var writer = Environment.CurrentManagedThreadId;
        string? read = null;
        AppDomain.CurrentDomain.FirstChanceException += FinishReading;
        try
        {
            AtomicFolder.WriteFile(file, "new");
        }
        finally
        {
            AppDomain.CurrentDomain.FirstChanceException -= FinishReading;
        }
        Assert.Equal("old", read ?? reader.ReadToEnd());
        Assert.Equal("new", File.ReadAllText(file));

        // The reader stays until the writer has been refused, which happens only on Windows.
        void FinishReading(object? sender, FirstChanceExceptionEventArgs thrown)
        {
            if (Environment.CurrentManagedThreadId != writer || !BusyFiles.IsRefusal(thrown.Exception))
                return;
            read ??= reader.ReadToEnd();
            reader.Close();
        }
    }

    [Fact]
    public void A_file_that_is_being_read_gets_a_second_name_and_no_copy()
    {
        var blob = _folder.In("blob");
        File.WriteAllText(blob, "one");
        using (File.OpenRead(blob))
            AtomicFolder.Write(_folder.In("model"), folder => FileLink.Create(Path.Combine(folder, "link"), blob));
        File.AppendAllText(blob, " file");
        Assert.Equal("one file", File.ReadAllText(_folder.In("model/link")));
    }
}
