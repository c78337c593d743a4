using SelfJudge.Abstractions;
using SelfJudge.Answering.Models;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Answering.Tests.Models;

public sealed class GenerationConfigTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Settings_that_the_file_names_replace_the_usual_ones()
    {
        var model = Configured("""{"do_sample": true, "temperature": 0.7, "top_k": 20, "repetition_penalty": 1.1, "eos_token_id": 2}""");
        Assert.Equal(new SamplingOptions { Temperature = 0.7, TopK = 20 }, model.Sampling);
        Assert.Equal(new ReplySteering { RepetitionPenalty = 1.1 }, model.Steering);
        Assert.Equal(0, Configured("""{"do_sample": false, "temperature": 0.7}""").Sampling.Temperature);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("""{"top_p": 7}""")]
    [InlineData("""{"min_p": "low"}""")]
    public void A_missing_file_or_a_wrong_value_is_named(string? json) =>
        Assert.Contains("generation_config.json", Assert.ThrowsAny<Exception>(() => Configured(json)).Message);

    private SubmittedModel Configured(string? json)
    {
        if (json is not null)
            File.WriteAllText(Path.Combine(_folder.Path, "generation_config.json"), json);
        var model = NamedModel.Resolve(TestData.Path("llama"), "plain", null, null, null);
        return GenerationConfig.AppliedTo(model with { Chain = [model.Chain[0] with { Folder = _folder.Path }], Sampling = new() });
    }
}
