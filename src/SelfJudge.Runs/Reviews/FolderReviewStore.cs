using SelfJudge.Modeling.Files;
using SelfJudge.Runs.Folders;

namespace SelfJudge.Runs.Reviews;

/// <summary>Keeps a run's review in its folder, so that it needs no cluster and moves with the run.</summary>
internal sealed class FolderReviewStore(RunFolder run, TimeProvider time) : IReviewStore
{
    private const int Attempts = 500, PauseMilliseconds = 20;

    public async Task<string?> Read(string part, int number) =>
        PathOf(part, number) is var file && File.Exists(file) ? await File.ReadAllTextAsync(file) : null;

    public async Task<bool> Add(string part, int number, string text)
    {
        var file = PathOf(part, number);
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        await using var held = await Hold();
        if (File.Exists(file))
            return false;
        AtomicFolder.WriteFile(file, text);
        return true;
    }

    private string PathOf(string part, int number) => Path.Combine(run.Reviews, part, $"{number}.json");

    // Several silos may serve the run's pages.
    private async Task<FileStream> Hold()
    {
        for (var attempt = 1; ; attempt++)
            try
            {
                return new(Path.Combine(run.Reviews, "lock"), FileMode.OpenOrCreate, FileAccess.Write, FileShare.None);
            }
            catch (IOException) when (attempt < Attempts)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(PauseMilliseconds), time);
            }
    }
}
