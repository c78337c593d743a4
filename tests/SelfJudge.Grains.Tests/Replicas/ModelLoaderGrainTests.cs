using SelfJudge.Abstractions;
using SelfJudge.Grains.Replicas;
using SelfJudge.Grains.Tests.Cluster;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Runs.Models;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Grains.Tests.Replicas;

public sealed class ModelLoaderGrainTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [SlowTheory]
    [InlineData("1", false)]
    [InlineData("2", true)]  // another model under the same path
    [InlineData(null, true)] // nothing there
    public async Task A_host_loads_what_the_owner_has_whatever_is_under_its_path_here(string? here, bool isFetched)
    {
        await using var cluster = await GrainCluster.Start();
        var named = here is null ? _folder.In("named") : Model("named", here);
        var owner = new Owner(Model("theirs", "1"));
        Assert.True(await Loader(cluster).Load(new ModelReference("m", named, null, null, "world"),
            cluster.Grains.CreateObjectReference<IModelOwner>(owner)));
        Assert.Equal((1UL, isFetched), (cluster.Host.WeightsOf("m"), owner.IsAskedForFiles));
    }

    [Fact]
    public async Task An_owner_who_is_still_hashing_holds_nobody_back_and_is_asked_again()
    {
        await using var cluster = await GrainCluster.Start();
        var (gate, owner) = (new Gate(), new Owner(Model("theirs", "1")));
        owner.Hashing = async () =>
        {
            await gate.Pass();
            return null;
        };
        var reference = cluster.Grains.CreateObjectReference<IModelOwner>(owner);
        Task<bool> Load(string name) => Loader(cluster).Load(new ModelReference(name, _folder.In(name), null, null, "world"), reference);
        var slow = Load("elsewhere");
        await gate.Reached;
        Assert.True(await Load("theirs"));
        gate.Open();
        Assert.False(await slow);
        owner.Hashing = null;
        Assert.True(await Load("elsewhere"));
        GC.KeepAlive(owner);
    }

    [Fact]
    public async Task A_template_that_is_another_file_or_is_not_there_is_found()
    {
        await using var cluster = await GrainCluster.Start();
        string same = _folder.In("same.jinja"), other = _folder.In("other.jinja"), missing = _folder.In("missing.jinja");
        File.WriteAllText(same, "a");
        File.WriteAllText(other, "b");
        var hash = ModelFiles.HashOf(same);
        Task<string?> Find(params string[] files) => Loader(cluster).FindOther(new TemplateFiles(files.ToDictionary(f => f, _ => hash)));
        Assert.Equal([null, other, missing], await Task.WhenAll(Find(same), Find(same, other), Find(missing)));
    }

    private static IModelLoaderGrain Loader(GrainCluster cluster) => cluster.Grains.GetGrain<IModelLoaderGrain>("fake");

    private string Model(string name, string weights)
    {
        var folder = Directory.CreateDirectory(_folder.In(name)).FullName;
        File.WriteAllText(Path.Combine(folder, "fake-model.json"), weights);
        return folder;
    }

    /// <summary>Has a model where it is named, which is another file system than the host's.</summary>
    private sealed class Owner(string has) : IModelOwner
    {
        public Func<Task<ModelFiles?>>? Hashing { get; set; }
        public bool IsAskedForFiles { get; private set; }

        public Task<string> FingerprintOf(string folder) => Task.FromResult(ModelFingerprint.Of(has));

        public async Task<ModelFiles?> FilesOf(string folder)
        {
            IsAskedForFiles = true;
            return Hashing is null ? ModelFiles.Of(has) : await Hashing();
        }

        public Task<byte[]> PartOf(string folder, string file, long from) => ModelFiles.Of(has).Part(has, file, from);
    }
}
