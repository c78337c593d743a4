using SelfJudge.Answering;
using SelfJudge.Answering.Models;
using SelfJudge.Hosting.Recipes;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Tests.Shared;
using SelfJudge.World;

namespace SelfJudge.Client.Tests;

/// <summary>A model that knows the words of one built-in world alone.</summary>
[Collection(nameof(Alone))]
public sealed class WorldModelTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Is_asked_in_its_own_world_and_not_trained_in_another()
    {
        var model = _folder.In("model");
        using (var host = new ModelHost(new ModelHostOptions { Workers = 1 }))
        {
            var initial = new InitialModel(WorldDecoder.Config(WorldName.Harbour), 1, WorldTokenizer.Create(WorldName.Harbour));
            await host.LoadAsync("m", new ModelSource(null, initial, null, "world"), CancellationToken.None);
            await host.SaveAsync("m", model, "");
        }
        Assert.Same(BuiltInWorld.Harbour, NamedModel.Resolve(model, null, null).FindWorld());
        Assert.Equal($"{model} knows only the words of the built-in world harbour, but the recipe uses meadow: name the world with --set "
            + $"data.world=harbour, or another model",
            Assert.Throws<UserError>(() => RunRecipe.Load("smoke", model, [], [], [])).Message);
        var notes = new List<string>();
        Notes.Said += notes.Add;
        try
        {
            Assert.Equal(WorldName.Harbour, RunRecipe.Load("smoke", model, [], [], ["data.world=harbour"]).Recipe.Data.World);
        }
        finally
        {
            Notes.Said -= notes.Add;
        }
        Assert.Empty(notes); // a world's recipe suits this model
    }
}
