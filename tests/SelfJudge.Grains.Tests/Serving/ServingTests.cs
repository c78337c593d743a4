using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using SelfJudge.Abstractions;
using SelfJudge.Grains.Serving;
using SelfJudge.Grains.Tests.Cluster;
using SelfJudge.Hosting;
using SelfJudge.Hosting.Switching;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Grains.Tests.Serving;

/// <summary>A <see cref="ServingGrain"/>, and a <see cref="ServingWatch"/> that looks only when a test says.</summary>
public sealed class ServingTests : IAsyncLifetime
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(10);

    private readonly TemporaryFolder _folder = new();
    private readonly FakeTimeProvider _time = new(DateTimeOffset.UtcNow);
    private readonly ServedModels _models = new(new ServeOptions([]));
    private GrainCluster _cluster = null!;

    private ServingWatch Watch => _cluster.Silos.Silos[0].ServiceProvider.GetRequiredService<ServingWatch>();

    private IServingGrain Serving => _cluster.Grains.GetGrain<IServingGrain>(0);

    private string? Served => _models.All.SingleOrDefault()?.Model.Run;

    public async ValueTask InitializeAsync()
    {
        _cluster = await GrainCluster.Start([new FakeModelHost()], time: _time, configure: silo =>
            silo.Services.AddSingleton(all => ActivatorUtilities.CreateInstance<ServingWatch>(all, _models, false)));
        await Watch.Follow();
        Assert.Empty(await Switch("monday"));
    }

    public async ValueTask DisposeAsync()
    {
        _models.Dispose();
        await _cluster.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    public async Task A_failed_switch_is_reported_and_tried_again_after_each_pause()
    {
        Assert.Contains("has not switched shop", Assert.Single(await Switch("tuesday", isAway: true)));
        await LookAfter(Pause);
        Mount("tuesday");
        await LookAfter(Pause - ServingWatch.Period);
        Assert.Equal("monday", Served);

        await LookAfter(ServingWatch.Period);
        Assert.Equal("tuesday", Served);
        Assert.EndsWith("tuesday", Assert.Single(await Serving.List()).Model);
    }

    [Fact]
    public async Task Neither_a_replaced_switch_nor_one_that_was_made_is_tried_again()
    {
        await Switch("tuesday", isAway: true);
        Assert.Empty(await Switch("wednesday"));
        var version = Assert.Single(_models.All);
        Mount("tuesday");
        await LookAfter(Pause);

        Assert.Equal("wednesday", Served);
        Assert.Same(version, Assert.Single(_models.All));
    }

    [Fact]
    public async Task A_model_that_is_not_there_is_refused_and_changes_nothing()
    {
        var refused = await Assert.ThrowsAnyAsync<Exception>(() =>
            Serving.Switch(Guid.NewGuid(), "shop", _folder.In("none")));
        await Watch.Follow();

        Assert.StartsWith("shop stays as it is", refused.Message);
        Assert.EndsWith("monday", Assert.Single(await Serving.List()).Model);
    }

    [Fact]
    public async Task A_started_watch_makes_a_switch_by_itself_after_one_period()
    {
        var earlier = Reports();
        await Watch.StartAsync(default);
        await Watch.Open();
        await _cluster.Calls.Answered.Until(_ => Reports() > earlier);
        var path = Mount("tuesday");
        var switching = RunServing.UntilSwitched(id => Serving.Switch(id, "shop", path));
        await UntilStored(path, switching);
        Assert.Equal("monday", Served);

        _time.Advance(ServingWatch.Period);
        // It has reported at its start, and does so before and after the switch.
        await _cluster.Calls.Answered.Until(_ => Reports() >= earlier + 3);
        await Watch.StopAsync(default);

        Assert.Equal("tuesday", Served);
        _time.Advance(ServingWatch.Period);
        Assert.Empty(await switching);

        int Reports() => _cluster.Calls.Answered.Items.Count(call => call.Method == nameof(IServingGrain.Follow));
    }

    private Task LookAfter(TimeSpan time)
    {
        _time.Advance(time);
        return Watch.Follow();
    }

    private async Task UntilStored(string path, Task switching) => await _cluster.Calls.Answered.Until(async _ =>
        switching.IsFaulted || (await Serving.List()).Any(served => served.Model == path));

    private string Mount(string model)
    {
        var folder = Directory.CreateDirectory(_folder.In(model)).FullName;
        foreach (var file in Directory.GetFiles(TestData.Path("llama")))
            File.Copy(file, Path.Combine(folder, Path.GetFileName(file)));
        File.WriteAllText(Path.Combine(folder, "fake-model.json"), "1");
        return RunId.RealPath(folder);
    }

    // Returns the warnings. A folder that is away goes after the grain has loaded it, and before the silo looks.
    private async Task<string[]> Switch(string model, bool isAway = false)
    {
        var path = Mount(model);
        var switching = RunServing.UntilSwitched(id => Serving.Switch(id, "shop", path));
        await UntilStored(path, switching);
        if (isAway)
            Directory.Delete(path, recursive: true);
        await Watch.Follow();
        _time.Advance(ServingWatch.Period);
        return await switching;
    }
}
