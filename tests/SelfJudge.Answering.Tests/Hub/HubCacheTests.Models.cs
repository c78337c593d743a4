using SelfJudge.Answering.Hub;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Answering.Tests.Hub;

public sealed partial class HubCacheTests
{
    [Theory]
    [InlineData("o/n", "main", "", null)]
    [InlineData("o/n@v1.0/checkpoint-10/", "v1.0", "checkpoint-10", null)]
    [InlineData("o/n@refs/pr/3/a/b.gguf", "refs/pr/3", "a/b.gguf", null)]
    [InlineData("o/n@my%2Fbranch:en/test", "my/branch", "", "en/test")]
    [InlineData("o/n/data/train*", "main", "data/train*", null)]
    public void A_name_has_a_revision_a_path_and_a_choice(string text, string revision, string path, string? choice) =>
        Assert.Equal(new HubName("o/n", revision, path, choice), HubName.Parse(text));

    [Theory]
    [InlineData("o/n@..%2F..")]
    [InlineData("o/n/../m")]
    [InlineData("o/pairs.jsonl")]
    public void A_path_is_no_name(string text) => Assert.Null(HubName.Parse(text));

    [Fact]
    public async Task A_revision_and_a_folder_give_their_own_files()
    {
        foreach (var (name, bytes) in _hub.Files.ToList())
            _hub.Files[name.Replace("org/llama/", "org/llama@other/step-1/", StringComparison.Ordinal)] = bytes;
        _hub.Files["org/llama@other/step-1/model.safetensors"] = [1, 2, 3];
        Assert.EndsWith("one of its folders as org/llama@refs/pr/1/FOLDER: step-1", await Refusal(Model("org/llama@refs/pr/1")));
        var folder = await Model("org/llama@refs/pr/1/step-1");
        Assert.Equal([1, 2, 3], File.ReadAllBytes(Path.Combine(folder, "model.safetensors")));
        Assert.Equal(HubServer.OtherCommit, File.ReadAllText(_folder.In("hub/models--org--llama/refs/refs/pr/1")));
        Assert.Equal(_hub.Files[Weights], File.ReadAllBytes(Path.Combine(await Model("org/llama"), "model.safetensors")));
        _environment["HF_HUB_OFFLINE"] = "1";
        Assert.Equal(folder, await Model($"org/llama@{HubServer.OtherCommit}/step-1"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Missing_files_and_blobs_are_fetched_whoever_filled_the_cache(bool isOurs)
    {
        Needs.SymbolicLinks();
        var folder = await Model("org/llama");
        if (!isOurs)
            Directory.Delete(_folder.In("hub/models--org--llama/selfjudge"), recursive: true);
        File.Delete(Path.Combine(folder, "tokenizer_config.json"));
        File.ResolveLinkTarget(Path.Combine(folder, "model.safetensors"), returnFinalTarget: true)!.Delete();
        await Model("org/llama");
        Assert.All(["tokenizer_config.json", "model.safetensors"], name =>
            Assert.Equal(_hub.Files[$"org/llama/{name}"], File.ReadAllBytes(Path.Combine(folder, name))));
    }

    [Theory]
    [InlineData("config.json", """{"model_type": "mamba"}""", "model_type is mamba")]
    [InlineData("tokenizer.json", "[]", "tokenizer.json: not a JSON object")]
    [InlineData("adapter_config.json", """{"peft_type": "IA3"}""", "peft_type is IA3")]
    public async Task A_model_that_cannot_be_read_is_refused_before_its_weights(string file, string content, string message)
    {
        _hub.Files[$"org/llama/{file}"] = System.Text.Encoding.UTF8.GetBytes(content);
        Assert.Contains(message, (await Assert.ThrowsAsync<InvalidDataException>(() => Model("org/llama"))).Message);
        Assert.DoesNotContain(_hub.Requests, request => request.Path.EndsWith(".safetensors", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("api/", 429, "RateLimit", "\"api\";r=0;t=55", 56, 56)]
    [InlineData("storage/", 429, "Retry-After", "7", 8, 8)]
    [InlineData("api/", 429, "Server", "hub", 1, 2)]
    [InlineData("api/", 503, "Server", "hub", 1, 2)]
    public async Task A_busy_hub_is_waited_for_as_long_as_it_says(string path, int status, string header, string value,
        int first, int second)
    {
        _hub.Refusal = asked => asked.StartsWith(path, StringComparison.Ordinal) && _waits.Count < 2 ? (status, [(header, value)]) : null;
        Assert.Equal(_hub.Files[Weights], File.ReadAllBytes(Path.Combine(await Model("org/llama"), "model.safetensors")));
        Assert.Equal([first, second], _waits);
    }

    [Theory]
    [InlineData("9", 5)]
    [InlineData("3600", 0)]
    public async Task A_rate_limit_that_does_not_end_is_named(string seconds, int waits)
    {
        _environment.Remove("HF_TOKEN");
        _hub.Refusal = _ => (429, [("Retry-After", seconds)]);
        Assert.Matches("rate limit .* no token was sent.* set HF_TOKEN", await Refusal(Model("org/llama")));
        Assert.Equal(waits, _waits.Count);
    }

    [Theory]
    [InlineData(false, "secret", "the token from HF_TOKEN was sent")]
    [InlineData(true, "", "no token was sent")]
    public async Task A_gated_model_is_called_so_with_the_hubs_reason(bool masksHashes, string token, string sent)
    {
        _environment["HF_TOKEN"] = token;
        _hub.MasksHashes = masksHashes;
        _hub.Refusal = path => path.StartsWith("api/", StringComparison.Ordinal) ? null
            : (403, [("X-Error-Code", "GatedRepo"), ("X-Error-Message", "Your request is pending.")]);
        Assert.Matches($@"^org/llama is gated \(status 403; {sent}\).*The hub says: Your request is pending.$",
            await Refusal(Model("org/llama")));
    }

    [Fact]
    public async Task The_variables_of_huggingface_hub_count()
    {
        _environment["HF_TOKEN"] = "";
        _environment["HUGGING_FACE_HUB_TOKEN"] = "older";
        _environment["HF_HUB_CACHE"] = "${HF_HOME}/elsewhere";
        Assert.StartsWith(_folder.In("elsewhere"), await Model("org/llama", withWeights: false));
        Assert.All(_hub.Requests, request => Assert.Equal("Bearer older", request.Authorization));
        _environment["TRANSFORMERS_OFFLINE"] = "yes";
        Assert.Contains("unset TRANSFORMERS_OFFLINE", await Refusal(Model("org/llama")));
        _environment["HF_HUB_OFFLINE"] = "0";
        _environment["HF_DATASETS_OFFLINE"] = "1";
        Assert.Contains("unset HF_DATASETS_OFFLINE", await Refusal(Data("org/set")));
        _environment["HF_HUB_DOWNLOAD_TIMEOUT"] = "soon";
        Assert.StartsWith("HF_HUB_DOWNLOAD_TIMEOUT: ", await Refusal(Model("org/llama")));
        _environment["HF_HUB_DOWNLOAD_TIMEOUT"] = "60";
        _environment["HF_HUB_DISABLE_IMPLICIT_TOKEN"] = "1";
        _hub.Requests.Clear();
        await Model("org/llama");
        Assert.Equal([null, null], _hub.Requests.Select(request => request.Authorization));
    }
}
