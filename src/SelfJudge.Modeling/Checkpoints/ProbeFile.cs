using System.IO.Hashing;
using System.Text.Json;
using SelfJudge.Modeling.Files;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Probes;

namespace SelfJudge.Modeling.Checkpoints;

/// <summary>The file <c>probe.json</c> of a run, a model or an adapter. A model that has one is judged by it.</summary>
internal static class ProbeFile
{
    public const string Name = "probe.json";

    public static void Write(string folder, IJudgeWeights probe) => AtomicFolder.WriteFile(Path.Combine(folder, Name), probe.ToJson());

    /// <summary>A folder's probe; null if it has none.</summary>
    /// <exception cref="CheckpointException">It is damaged.</exception>
    public static IJudgeWeights? Find(string folder) => Path.Combine(folder, Name) is var file && File.Exists(file) ? Read(file) : null;

    /// <exception cref="CheckpointException">It is damaged.</exception>
    public static IJudgeWeights Read(string file)
    {
        try
        {
            var weights = JudgeWeightsJson.Parse(File.ReadAllText(file));
            return weights is Probe probe && !probe.Heads.Any() ? throw new JsonException("it has no head") : weights;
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
        var files = ModelFolder.GgufIn(folder) is { } gguf ? [gguf] : Directory.GetFiles(folder, "*.safetensors")
            .Where(file => !Path.GetFileName(file).StartsWith("consolidated.", StringComparison.Ordinal));
        foreach (var file in files.Order(StringComparer.Ordinal))
        {
            using var content = new FileStream(file, FileMode.Open, FileAccess.Read, FileShare.Read, 1 << 20);
            hash.Append(content);
        }
        return Convert.ToHexStringLower(hash.GetCurrentHash());
    }
}
