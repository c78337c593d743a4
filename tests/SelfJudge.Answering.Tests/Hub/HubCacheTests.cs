using SelfJudge.Answering.Hub;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Answering.Tests.Hub;

public sealed partial class HubCacheTests : IAsyncLifetime
{
    private const string Weights = "org/llama/model.safetensors";

    private readonly TemporaryFolder _folder = new();
    private readonly Dictionary<string, string> _environment = [];
    private readonly List<double> _waits = [];
    private string _said = "";
    private HubServer _hub = null!;

    private HubCache Cache => new(new HubSettings(_environment.GetValueOrDefault) { Wait = Wait }, line => _said = line);

    public async ValueTask InitializeAsync()
    {
        _hub = await HubServer.Start();
        (_environment["HF_HOME"], _environment["HF_ENDPOINT"], _environment["HF_TOKEN"]) = (_folder.Path, _hub.Address, "secret");
    }

    public async ValueTask DisposeAsync()
    {
        await _hub.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    public async Task A_model_is_downloaded_once_and_the_token_goes_to_the_hub_alone()
    {
        Needs.SymbolicLinks();
        _hub.Files["org/llama/README.md"] = _hub.Files["org/llama/pytorch_model.bin"] = "hello\n"u8.ToArray();
        var folder = await Model("org/llama", withWeights: false);
        Assert.Equal(_folder.In($"hub/models--org--llama/snapshots/{HubServer.Commit}"), folder);
        Assert.Equal(HubServer.Commit, File.ReadAllText(_folder.In("hub/models--org--llama/refs/main")));
        // By git hash-object.
        Assert.Equal(Path.Combine("..", "..", "blobs", "ce013625030ba8dba906f756967f9e9ca394464a"),
            new FileInfo(Path.Combine(folder, "README.md")).LinkTarget);
        Assert.Empty(Directory.GetFiles(folder, "*.safetensors"));

        Assert.Equal([folder, folder], await Task.WhenAll(Model("org/llama"), Model("org/llama")));
        Assert.Equal(_hub.Files[Weights], File.ReadAllBytes(Path.Combine(folder, "model.safetensors")));
        Assert.Empty(Directory.GetFiles(folder, "*.bin"));
        Assert.Equal([($"storage/{Weights}", null, null)], _hub.Requests.Where(r => r.Authorization != "Bearer secret"));
        _hub.Requests.Clear();
        Assert.Equal(folder, await Model("org/llama"));
        Assert.Empty(_hub.Requests);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_mirror_that_lists_only_names_is_asked_for_its_tree_or_its_headers(bool hasTree)
    {
        _hub.IsMirror = true;
        _hub.Refusal = path => !hasTree && path.Contains("/tree/", StringComparison.Ordinal) ? (404, []) : null;
        Assert.Equal(_hub.Files[Weights], File.ReadAllBytes(Path.Combine(await Model("org/llama"), "model.safetensors")));
    }

    [Fact]
    public async Task A_long_list_of_files_is_completed_from_the_tree()
    {
        for (_hub.MostListed = 0; _hub.MostListed < 1000; _hub.MostListed++)
            _hub.Files[$"org/llama/{_hub.MostListed}.bin"] = [1];
        Assert.True(File.Exists(Path.Combine(await Model("org/llama"), "model.safetensors")));
    }

    [Fact]
    public async Task An_expired_token_blocks_only_what_needs_one()
    {
        _hub.Refusal = _ => _hub.Requests.Last().Authorization is null ? null : (401, []);
        Assert.True(File.Exists(Path.Combine(await Model("org/llama"), "model.safetensors")));
        Assert.Contains("hf auth login", await Refusal(Model("org/private")));
    }

    [Fact]
    public async Task A_refusal_of_the_storage_is_not_blamed_on_the_token()
    {
        _hub.Refusal = path => path.StartsWith("storage/", StringComparison.Ordinal) ? (403, []) : null;
        Assert.Matches("^(?!.*token).*its storage at 127", await Refusal(Model("org/llama")));
    }

    [Fact]
    public async Task One_GGUF_file_of_many_is_downloaded_and_a_wrong_name_lists_them()
    {
        (_hub.Files["org/small/q4.gguf"], _hub.Files["org/small/q8.gguf"]) = ("four"u8.ToArray(), "eight"u8.ToArray());
        Assert.EndsWith("as org/small/FILE: q4.gguf, q8.gguf", await Refusal(Model("org/small")));
        Assert.EndsWith("its GGUF files are: q4.gguf, q8.gguf", await Refusal(Cache.ModelFile(HubName.Parse("org/small/q2.gguf")!)));
        var file = await Cache.ModelFile(HubName.Parse("org/small/q8.gguf")!);
        Assert.Equal("eight", File.ReadAllText(Assert.Single(Directory.GetFiles(Path.GetDirectoryName(file)!))));
        _environment["HF_HUB_OFFLINE"] = "1";
        Assert.Equal(file, await Cache.ModelFile(HubName.Parse("org/small/q8.gguf")!));
    }

    [Fact]
    public async Task A_damaged_download_is_refused_and_one_that_breaks_off_goes_on()
    {
        _hub.Stored = bytes => new byte[bytes.Length];
        Assert.Contains("arrived damaged", await Refusal(Model("org/llama")));
        Assert.Empty(Directory.GetFiles(_folder.In("hub/models--org--llama/snapshots"), "*.safetensors", SearchOption.AllDirectories));
        var asked = 0;
        _hub.Stored = bytes => asked++ == 0 ? bytes[..1000] : bytes;
        Assert.Equal(_hub.Files[Weights], File.ReadAllBytes(Path.Combine(await Model("org/llama"), "model.safetensors")));
        Assert.Contains(($"storage/{Weights}", null, "bytes=1000-"), _hub.Requests);
    }

    [Fact]
    public async Task A_data_set_that_is_cached_in_part_is_completed_or_read_with_a_note()
    {
        _hub.Files["datasets/org/set/a/train.jsonl"] = _hub.Files["datasets/org/set/ab/train.jsonl"] = "{}"u8.ToArray();
        Assert.Single(Directory.GetFiles(await Data("org/set/a")));
        _environment["HF_HUB_OFFLINE"] = "true";
        Assert.EndsWith("(ab/train.jsonl is missing)", await Refusal(Data("org/set")));
        // As in a cache that another program filled.
        Directory.Delete(_folder.In("hub/datasets--org--set/selfjudge"), recursive: true);
        Assert.Single(Directory.GetDirectories(await Data("org/set")));
        Assert.StartsWith("note: reading what the cache has of org/set", _said);
        Assert.Contains("unset HF_HUB_OFFLINE", await Refusal(Data("org/set/ab")));
        _environment.Remove("HF_HUB_OFFLINE");
        Assert.Equal(2, Directory.GetDirectories(await Data("org/set")).Length);
        Assert.Equal("org/set has no data files at '/c'; it has a, ab", await Refusal(Data("org/set/c")));
    }

    [Fact]
    public async Task What_cannot_be_used_is_refused_before_anything_is_written()
    {
        _hub.Files["org/old/pytorch_model.bin"] = _hub.Files["datasets/org/set/../outside.json"] = [1];
        _environment.Remove("HF_TOKEN");
        Assert.Contains("set HF_TOKEN", await Refusal(Model("org/private")));
        Assert.Contains("no weights in safetensors", await Refusal(Model("org/old")));
        Assert.Contains("no usable list", await Refusal(Data("org/set")));
        Assert.Empty(Directory.GetFileSystemEntries(_folder.Path));
    }

    private Task<string> Model(string name, bool withWeights = true) => Cache.Model(HubName.Parse(name)!, withWeights);

    private Task<string> Data(string name) => Cache.Data(HubName.Parse(name)!);

    private Task Wait(TimeSpan time)
    {
        _waits.Add(time.TotalSeconds);
        return Task.CompletedTask;
    }

    private static async Task<string> Refusal(Task asked) => (await Assert.ThrowsAsync<UserError>(() => asked)).Message;
}
