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
    public async Task A_file_is_replaced_although_somebody_was_reading_it()
    {
        var file = _folder.In("state");
        File.WriteAllText(file, "old");
        var reader = File.OpenRead(file);
        var closing = Task.CompletedTask;
        AtomicFolder.WriteFile(file, written =>
        {
            written.Write("new"u8);
            closing = Task.Delay(300).ContinueWith(_ => reader.Dispose(), TaskScheduler.Default);
        });
        await closing;
        Assert.Equal("new", File.ReadAllText(file));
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
