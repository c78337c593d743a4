using System.IO.Hashing;
using System.Text.Json;
using SelfJudge.Modeling.Tensors;
using SelfJudge.Preferences.Serialization;

namespace SelfJudge.Modeling.Checkpoints;

/// <summary>
/// A checkpoint of a run of format 0: a folder <c>step-N</c> with the weights, Adam's moments, and <c>state.json</c>, which has the
/// hash of every file. It is read where it lies, and never written.
/// </summary>
internal static class CheckpointFolder
{
    private const string StateFile = "state.json", OptimizerFile = "optimizer.safetensors";

    /// <summary>Checks every byte of its tensors and reads its state.</summary>
    /// <exception cref="CheckpointException">It is not what was written.</exception>
    public static CheckpointState ReadState(string path)
    {
        try
        {
            var json = JsonElement.Parse(File.ReadAllText(Path.Combine(path, StateFile)));
            var state = json.Deserialize<CheckpointState>(JsonStyle.Strict) ?? throw new JsonException($"{StateFile} is empty");
            foreach (var name in new[] { WeightsFile(state), OptimizerFile })
            {
                using var file = File.OpenRead(Path.Combine(path, name));
                var hash = new XxHash3();
                hash.Append(file);
                if (Convert.ToHexStringLower(hash.GetCurrentHash()) != $"{json.GetProperty("files").GetProperty(name).GetProperty("hash")}")
                    throw new IOException($"the content of {name} has changed since it was written");
            }
            return state;
        }
        catch (Exception e) when (e is JsonException or IOException or KeyNotFoundException or InvalidOperationException)
        {
            throw new CheckpointException($"checkpoint {path} is damaged: {e.Message}");
        }
    }

    /// <summary>Reads what training had changed. The folder has been checked.</summary>
    public static TrainingSnapshot ReadSnapshot(string path, CheckpointState state)
    {
        List<NamedArray> Under(string file, string prefix)
        {
            using var reader = new SafeTensorsReader(Path.Combine(path, file));
            return [.. reader.Tensors.Values.Where(t => t.Name.StartsWith(prefix, StringComparison.Ordinal))
                .Select(t => new NamedArray(t.Name[prefix.Length..], t.Shape, reader.ReadFloats(t.Name)))];
        }
        return new TrainingSnapshot(state.Lora, Under(WeightsFile(state), ""), Under(OptimizerFile, "mean."),
            Under(OptimizerFile, "variance."), state.Version, state.OptimizerSteps);
    }

    private static string WeightsFile(CheckpointState state) => state.Lora is null ? "model.safetensors" : "adapter_model.safetensors";
}
