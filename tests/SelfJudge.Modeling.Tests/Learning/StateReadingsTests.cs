using System.Numerics.Tensors;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Modeling.Learning;
using SelfJudge.Modeling.Tensors;
using SelfJudge.Modeling.Tests.Decoders;
using SelfJudge.Preferences.Probes;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Modeling.Tests.Learning;

public sealed class StateReadingsTests : IDisposable
{
    private readonly ModelHost _host = new(new ModelHostOptions { Workers = 1 });

    public void Dispose() => _host.Dispose();

    // Training keeps each layer's input on its tape, and its gradients are checked against transformers.
    [Theory]
    [MemberData(nameof(TransformersTests.Families), MemberType = typeof(TransformersTests))]
    public async Task A_shallow_shared_pass_gives_the_states_that_training_sees(string family)
    {
        await _host.LoadAsync("m", new ModelSource(TransformersTests.PathOf(family), null, null, ModelFolder.IdsOnly), default);
        int[] ids = [3, 4, 5, 6, 7, 8, 9];
        var asked = new StatePrompt(ids, 2..5, Feature.All(1), null);
        var shallow = (await _host.StatesAsync("m", [asked with { Ids = [3, 4, 5, 1, 2, 9] }, asked], null, default))[1];
        var rows = await _host.RunExclusive("m", () =>
        {
            var tape = new Tape(PackedBatch.Of([ids]));
            _host.Find("m").Model.Hidden(tape.Batch, tape);
            return Ops.ToArray(tape.Layers[1].Input).Chunk(_host.DescriptionOf("m").Config.HiddenSize)
                .Select(row => Array.ConvertAll(row, x => x / TensorPrimitives.Norm(row))).ToArray();
        });
        TestModels.AssertClose([.. rows[0].Select((_, i) => rows[2..5].Average(row => row[i]))], shallow.States[asked.Features[0]], 1e-5f);
        TestModels.AssertClose(rows[4], shallow.States[new(1, Pooling.Last)], 1e-5f);
        TestModels.AssertClose(rows[6], shallow.States[new(1, Pooling.Question)], 1e-5f);
        Assert.Equal((await _host.LogProbsAsync("m", [new(ids[..2], ids[2..5])], default))[0],
            (await _host.StatesAsync("m", [asked with { Scored = 2..5 }], null, default))[0].LogProb!.Value, 1e-4);
    }

    [Fact]
    public void Pooling_on_a_device_agrees_with_pooling_on_the_host()
    {
        using var scope = Ops.Scope();
        var states = Ops.FromArray(TestModels.Randoms(6 * 20, 1), Ops.Cpu, 6, 20);
        float[] Pooled(bool onDevice) => [.. MeanDirections.Of(states, [[0, 1, 4], [4]], onDevice).SelectMany(x => x)];

        TestModels.AssertClose(Pooled(onDevice: false), Pooled(onDevice: true), 1e-6f);
    }

    [Fact]
    public async Task The_adapter_is_off()
    {
        await _host.LoadAsync("base", new ModelSource(TestData.Path("llama"), null, null, "plain"), default);
        await _host.LoadAsync("tuned", new ModelSource(TestData.Path("adapter"), null, "base", "plain"), default);
        StatePrompt[] asked = [new([3, 4, 5, 6], 2..4, Feature.All(1), 2..4)];
        Assert.Equal((await _host.StatesAsync("base", asked, null, default))[0].States.Values,
            (await _host.StatesAsync("tuned", asked, null, default))[0].States.Values);
    }
}
