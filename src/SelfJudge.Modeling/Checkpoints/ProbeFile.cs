using System.IO.Hashing;
using System.Text.Json;
using SelfJudge.Modeling.Files;
using SelfJudge.Preferences.Probes;

namespace SelfJudge.Modeling.Checkpoints;

/// <summary>The file <c>probe.json</c> of a run, a model or an adapter. A model that has one is judged by it.</summary>
internal static class ProbeFile
{
    public const string Name = "probe.json";

    public static void Write(string folder, Probe probe) => AtomicFolder.WriteFile(Path.Combine(folder, Name), probe.ToJson());

    /// <summary>A folder's probe; null if it has none.</summary>
    /// <exception cref="CheckpointException">It is damaged.</exception>
    public static Probe? Find(string folder) => Path.Combine(folder, Name) is var file && File.Exists(file) ? Read(file) : null;

    /// <exception cref="CheckpointException">It is damaged.</exception>
    public static Probe Read(string file)
    {
        try
        {
            var probe = Probe.FromJson(File.ReadAllText(file));
            return probe.Heads.Any() ? probe : throw new JsonException("it has no head");
        }
        catch (JsonException e)
        {
            throw new CheckpointException($"{file} is no probe, or is damaged: {e.Message.TrimEnd('.')}. Put it back from a copy");
        }
    }

    /// <summary>The hash by which a probe names its reader. It covers all weights, because merging an adapter changes only some.</summary>
    public static string HashOfReader(string folder)
    {
        var hash = new XxHash128();
        foreach (var file in WeightFiles.In(folder))
        {
            using var content = new FileStream(file, FileMode.Open, FileAccess.Read, FileShare.Read, 1 << 20);
            hash.Append(content);
        }
        return Convert.ToHexStringLower(hash.GetCurrentHash());
    }
}
