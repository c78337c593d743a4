namespace SelfJudge.Modeling.Checkpoints;

/// <summary>A model's weight files as they are now. Hashing them takes long, so it waits until a probe asks.</summary>
internal sealed class WeightFiles(string folder)
{
    private readonly List<(long Length, DateTime Written)> _noted = StampsOf(folder);

    public static IEnumerable<string> In(string folder) => ModelFolder.GgufIn(folder) is { } gguf ? [gguf]
        : Directory.GetFiles(folder, "*.safetensors")
            .Where(file => !Path.GetFileName(file).StartsWith("consolidated.", StringComparison.Ordinal))
            .Order(StringComparer.Ordinal);

    /// <exception cref="CheckpointException">They have changed since, so the hash would name other weights.</exception>
    public string Hash()
    {
        var hash = Path.Exists(folder) ? ProbeFile.HashOfReader(folder) : null;
        return hash is not null && StampsOf(folder).SequenceEqual(_noted) ? hash : throw new CheckpointException(
            $"the weights in {folder} have changed since they were loaded: start the command or the model host again");
    }

    // The hub's cache consists of links, whose own size and time say nothing.
    private static List<(long, DateTime)> StampsOf(string folder) =>
    [
        .. In(folder)
            .Select(file => new FileInfo(File.ResolveLinkTarget(file, returnFinalTarget: true)?.FullName ?? file))
            .Where(file => file.Exists).Select(file => (file.Length, file.LastWriteTimeUtc)),
    ];
}
