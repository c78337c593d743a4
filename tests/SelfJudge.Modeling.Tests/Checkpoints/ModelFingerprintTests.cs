using System.Text;
using System.Text.Json;
using SelfJudge.Modeling.Checkpoints;

namespace SelfJudge.Modeling.Tests.Checkpoints;

public sealed class ModelFingerprintTests : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("selfjudge-fingerprint-").FullName;

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Fact]
    public void A_copy_is_the_same_model_and_whatever_is_changed_makes_another()
    {
        byte[] weights = new byte[200_000];
        var original = Model("original", weights, "{}");
        Assert.Equal(original, Model("copy", weights, "{}"));
        Assert.NotEqual(original, Model("config", weights, "{ }"));
        Assert.NotEqual(original, Model("longer", [.. weights, 0], "{}"));
        Assert.NotEqual(original, Model("beginning", [1, .. weights[1..]], "{}"));
        Assert.NotEqual(original, Model("end", [.. weights[1..], 1], "{}"));
    }

    [Fact]
    public void A_file_of_another_name_makes_another_model()
    {
        var one = Model("one", [1], "{}");
        File.Move(Path.Combine(_root, "one", "config.json"), Path.Combine(_root, "one", "other.json"));
        Assert.NotEqual(one, ModelFingerprint.Of(Path.Combine(_root, "one")));
    }

    [Fact]
    public void Every_tensor_counts_however_small_and_so_does_the_tool_template()
    {
        const int Large = 4_000_000;
        var header = Encoding.UTF8.GetBytes(JsonSerializer.Serialize(new
        {
            embedding = Tensor(0, Large),
            norm = Tensor(Large, 4),
            head = Tensor(Large + 4, 2 * Large),
        }));
        byte[] weights = [.. BitConverter.GetBytes((long)header.Length), .. header, .. new byte[3 * Large + 4]];
        var original = Model("original", weights, "{}");
        weights[^(2 * Large + 2)] = 1;
        Assert.NotEqual(original, Model("norm", weights, "{}"));

        var templates = Directory.CreateDirectory(Path.Combine(_root, "original", "additional_chat_templates"));
        File.WriteAllText(Path.Combine(templates.FullName, "tool_use.jinja"), "tools");
        Assert.NotEqual(original, ModelFingerprint.Of(templates.Parent!.FullName));

        static object Tensor(int start, int bytes) =>
            new { dtype = "F32", shape = new[] { bytes / 4 }, data_offsets = new[] { start, start + bytes } };
    }

    private string Model(string name, byte[] weights, string config)
    {
        var folder = Directory.CreateDirectory(Path.Combine(_root, name)).FullName;
        File.WriteAllBytes(Path.Combine(folder, "model.safetensors"), weights);
        File.WriteAllText(Path.Combine(folder, "config.json"), config);
        return ModelFingerprint.Of(folder);
    }
}
