using System.Text.Json.Nodes;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Learning;
using SelfJudge.Modeling.Tensors;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Modeling.Tests.Decoders;

public sealed class YarnTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public void Log_probabilities_are_those_of_transformers_and_the_settings_are_written_back(int index)
    {
        var golden = JsonNode.Parse(File.ReadAllText(TestData.Path("yarn.json")))!;
        var json = JsonNode.Parse(File.ReadAllText(TestData.Path("llama/config.json")))!.AsObject();
        json["rope_scaling"] = golden["cases"]![index]!["rope_scaling"]!.DeepClone();
        var config = ModelConfigFile.Parse(json);
        Assert.Equal(config.RopeScaling,
            ModelConfigFile.Parse(JsonNode.Parse($"{ModelConfigFile.Render(config)}")!.AsObject()).RopeScaling);

        using var weights = ModelFolder.ReadWeights(TestData.Path("llama"), config, Ops.Cpu);
        using var scope = Ops.Scope();
        var model = TestModels.Model(weights);
        int[] ids = [.. golden["ids"]!.AsArray().Select(id => (int)id!)];
        var logProbs = TokenLogProbs.Forward(model, model.Hidden(PackedBatch.Of([ids])),
            [.. Enumerable.Range(0, ids.Length - 1)], ids[1..]);
        Assert.All(golden["cases"]![index]!["log_probs"]!.AsArray().Zip(logProbs),
            pair => Assert.Equal((float)pair.First!, pair.Second, 1e-4f));
    }
}
