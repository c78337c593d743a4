using System.Text.Json.Nodes;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Planning;
using SelfJudge.Modeling.Tensors;
using SelfJudge.Modeling.Tests.Decoders;
using SelfJudge.Preferences.Randomness;

namespace SelfJudge.Modeling.Tests.Learning;

public sealed class AdapterLayersTests : IDisposable
{
    private static readonly LoraConfig Everywhere = new(3, 6, Projection.Modules);

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("selfjudge-layers-");

    public void Dispose() => _folder.Delete(recursive: true);

    // The gradient through all layers is checked against PEFT's.
    [Theory]
    [MemberData(nameof(TransformersTests.Families), MemberType = typeof(TransformersTests))]
    public void Stopping_at_the_lowest_adapted_layer_gives_the_same_gradient(string family)
    {
        using var weights = TransformersTests.Read(TransformersTests.PathOf(family));
        using var adapter = OnLastLayer(weights.Config);
        var model = TestModels.Model(weights, adapter);
        var batch = PackedBatch.Of([(int[])[3, 4, 5, 6, 7]]);
        var stopping = new Tape(batch) { FirstLayer = model.BareLayers };

        var whole = Gradient(model, new Tape(batch));

        Assert.Contains(whole, slope => slope != 0);
        Assert.Equal(whole, Gradient(model, stopping));
        Assert.Equal(whole, Gradient(model, new Tape(batch, checkpointing: true) { FirstLayer = model.BareLayers }));
        Assert.Single(stopping.Layers);
    }

    [Theory]
    [MemberData(nameof(TransformersTests.Families), MemberType = typeof(TransformersTests))]
    public void The_folder_names_the_layers_as_PEFT_allows(string family)
    {
        var config = ModelFolder.ReadConfig(TransformersTests.PathOf(family));
        using var adapter = OnLastLayer(config);
        var folder = Path.Combine(_folder.FullName, "adapter");

        AdapterFolder.Write(folder, adapter.Config, "base", adapter.Buffer.ToArrays());

        using var read = AdapterFolder.Read(folder, config, Ops.Cpu);
        var last = config.NumHiddenLayers - 1;
        var json = JsonNode.Parse(File.ReadAllText(Path.Combine(folder, "adapter_config.json")))!;
        Assert.Equal(config.IsTextPart ? null : $"[{last}]", json["layers_to_transform"]?.ToJsonString());
        Assert.Equal(Ops.ToArray(adapter.Buffer.Flat), Ops.ToArray(read.Buffer.Flat));
        Assert.All(read.Buffer.Layout.Parameters, parameter => Assert.Contains($".layers.{last}.", parameter.Name));
    }

    [Fact]
    public void A_layer_that_the_model_lacks_is_refused()
    {
        var lora = Everywhere with { Layers = [1, 2] };

        var refusal = Assert.Throws<ArgumentException>(() => ParameterLayout.Of(TestModels.Config(), lora));

        Assert.Equal("the model has no layer 2: name layers from 0 to 1", refusal.Message);
    }

    [Fact]
    public void The_plan_counts_no_activations_below_the_adapter()
    {
        var deep = TestModels.Config() with { NumHiddenLayers = 10 };

        Assert.Equal(ModelMemory.Training(deep with { NumHiddenLayers = 3 }, Everywhere, 100, checkpointing: false),
            ModelMemory.Training(deep, Everywhere with { Layers = [7, 9] }, 100, checkpointing: false));
    }

    private static LoraAdapter OnLastLayer(DecoderConfig config)
    {
        var adapter = LoraAdapter.Random(config, Everywhere with { Layers = [config.NumHiddenLayers - 1] }, Ops.Cpu, 1);
        CounterRandom.FillNormal(Ops.Floats(adapter.Buffer.Flat), 2, 0.1f);
        return adapter;
    }

    private static float[] Gradient(DecoderModel model, Tape tape)
    {
        using var scope = Ops.Scope();
        using var gradient = model.Adapter!.NewLike();
        var hidden = model.Hidden(tape.Batch, tape);
        var slopes = TestModels.Randoms((int)hidden.NumberOfElements, 3);
        model.Backward(tape, Ops.FromArray(slopes, Ops.Cpu, hidden.size(0), -1), null, gradient);
        return Ops.ToArray(gradient.Buffer.Flat);
    }
}
