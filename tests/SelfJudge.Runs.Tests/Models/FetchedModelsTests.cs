using Microsoft.Extensions.Time.Testing;
using SelfJudge.Runs.Models;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Runs.Tests.Models;

public sealed class FetchedModelsTests : IDisposable
{
    private const int PartLength = 5;

    private readonly TemporaryFolder _folder = new();
    private readonly FakeTimeProvider _time = new();
    private readonly FetchedModels _fetched;
    private readonly List<string> _asked = [];

    public FetchedModelsTests()
    {
        Directory.CreateDirectory(_folder.In("temporary"));
        _fetched = new FetchedModels(_folder.In("temporary"), _time);
        Write("theirs", ("config.json", "{}"), ("model.safetensors", "weights of a model"), ("tokenizer.model", ""));
    }

    private string Theirs => _folder.In("theirs");
    private string Ours => _folder.In("ours");

    public void Dispose()
    {
        _fetched.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task The_template_for_tools_is_fetched_too()
    {
        Write("theirs/additional_chat_templates", ("tool_use.jinja", "tools"));
        Assert.Equal("tools", File.ReadAllText(Path.Combine(await Find(), "additional_chat_templates/tool_use.jinja")));
    }

    [Fact]
    public async Task The_same_model_at_its_place_is_taken_as_it_is()
    {
        Write("ours", ("config.json", "{}"), ("model.safetensors", "weights of a model"), ("tokenizer.model", ""),
            ("README.md", "read me"), ("pytorch_model.bin", "the same in another format"));
        Assert.Equal(Ours, await Find());
        Assert.Empty(_asked);
    }

    [Theory]
    [InlineData(null, null)]
    [InlineData("model.safetensors", "weights of a mOdel")]
    [InlineData("config.json", null)]
    [InlineData("chat_template.jinja", "{{ messages }}")]
    public async Task Where_anything_else_is_at_its_place_a_copy_is_fetched_and_kept(string? file, string? content)
    {
        if (file is not null)
        {
            Write("ours", ("config.json", "{}"), ("model.safetensors", "weights of a model"), ("tokenizer.model", ""));
            File.Delete(Path.Combine(Ours, file));
            if (content is not null)
                Write("ours", (file, content));
        }
        var copy = await Find();
        Assert.NotEqual(Ours, copy);
        Assert.Equal(Directory.GetFiles(Theirs).Select(f => (Path.GetFileName(f), File.ReadAllText(f))).Order(),
            Directory.GetFiles(copy).Select(f => (Path.GetFileName(f), File.ReadAllText(f))).Order());
        _asked.Clear();
        Assert.Equal(copy, await Find());
        Assert.Empty(_asked);
    }

    [Fact]
    public async Task What_was_damaged_is_refused_and_fetched_anew_when_it_is_asked_for_again()
    {
        var files = ModelFiles.Of(Theirs);
        var refused = await Assert.ThrowsAsync<IOException>(() => _fetched.Find(Ours, files, async (file, from) =>
            [.. (await Part(file, from)).Select(b => (byte)(b ^ 1))]));
        Assert.Equal($"the fetched model {Ours} differs from the run's: it was changed, or damaged in transfer",
            refused.Message);
        var copy = await Find();
        // Later too.
        File.AppendAllText(Path.Combine(copy, "config.json"), " ");
        await Assert.ThrowsAsync<IOException>(Find);
        Assert.True(files.AreIn(await Find()));
    }

    [Fact]
    public async Task What_broke_off_leaves_nothing_and_is_fetched_anew()
    {
        await Assert.ThrowsAsync<InvalidOperationException>(() => _fetched.Find(Ours, ModelFiles.Of(Theirs), (file, from) =>
            from > 0 ? throw new InvalidOperationException("the silo is gone") : Part(file, from)));
        Assert.Empty(Directory.GetDirectories(Assert.Single(Directory.GetDirectories(_folder.In("temporary")))));
        Assert.True(ModelFiles.Of(Theirs).AreIn(await Find()));
    }

    [Fact]
    public async Task Two_who_ask_at_once_get_one_copy_and_who_has_waited_long_is_told_that_it_is_on_its_way()
    {
        var arrives = new TaskCompletionSource();
        async Task<byte[]> Slowly(string file, long from)
        {
            await arrives.Task;
            return await Part(file, from);
        }
        var files = ModelFiles.Of(Theirs);
        Task<string> first = _fetched.Find(Ours, files, Slowly), second = _fetched.Find(_folder.In("elsewhere"), files, Slowly);
        while (!first.IsCompleted || !second.IsCompleted)
        {
            _time.Advance(TimeSpan.FromMinutes(1));
            await Task.Yield();
        }
        Assert.Equal($"the model {Ours}, of 0.0 GB, is still on its way there",
            (await Assert.ThrowsAsync<ModelOnItsWayException>(() => first)).Message);
        await Assert.ThrowsAsync<ModelOnItsWayException>(() => second);
        arrives.SetResult();
        Assert.True(files.AreIn(await Find()));
        Assert.Distinct(_asked);
    }

    [Fact]
    public async Task Where_there_is_no_room_nothing_is_fetched()
    {
        var refused = await Assert.ThrowsAsync<IOException>(() =>
            _fetched.Find(Ours, ModelFiles.Of(Theirs) with { Bytes = long.MaxValue }, Part));
        Assert.StartsWith($"there is no room for the model {Ours} in {_folder.In("temporary")}: it takes 9223372036.9 GB, and ",
            refused.Message, StringComparison.Ordinal);
        Assert.Empty(_asked);
    }

    [Fact]
    public async Task A_copy_goes_when_it_has_not_been_used_for_a_day_and_another_one_comes()
    {
        var unused = await Find();
        _time.Advance(TimeSpan.FromHours(25));
        Write("theirs", ("config.json", "{ }"));
        var used = await Find();
        Assert.Equal((false, true), (Directory.Exists(unused), Directory.Exists(used)));
    }

    [Fact]
    public async Task All_copies_go_with_the_process_or_where_it_was_killed_when_another_one_starts()
    {
        await Find();
        var living = Assert.Single(Directory.GetDirectories(_folder.In("temporary")));
        Write("temporary/selfjudge-models-killed", ("lock", ""), ("model.safetensors", "weights"));
        new FetchedModels(_folder.In("temporary"), _time).Clean();
        Assert.Equal([living], Directory.GetDirectories(_folder.In("temporary")));
        _fetched.Dispose();
        Assert.Empty(Directory.GetDirectories(_folder.In("temporary")));
    }

    private Task<string> Find() => _fetched.Find(Ours, ModelFiles.Of(Theirs), Part);

    private Task<byte[]> Part(string file, long from)
    {
        _asked.Add($"{file} from {from}");
        return Task.FromResult(File.ReadAllBytes(Path.Combine(Theirs, file)).Skip((int)from).Take(PartLength).ToArray());
    }

    private void Write(string folder, params (string Name, string Content)[] files)
    {
        Directory.CreateDirectory(_folder.In(folder));
        foreach (var (name, content) in files)
            File.WriteAllText(Path.Combine(_folder.In(folder), name), content);
    }
}
