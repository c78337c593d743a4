namespace SelfJudge.Hosting.Tests;

public sealed class JobRowTests
{
    [Theory]
    [InlineData("/hub/models--HuggingFaceTB--SmolLM2-135M/snapshots/12fd25", "SmolLM2-135M")]
    [InlineData(@"C:\hub\models--gpt2\snapshots\607a30", "gpt2")]
    [InlineData("/models/my--model/", "my--model")]
    [InlineData("/data/snapshots/monday", "monday")]
    public void A_model_is_named_after_its_folder_or_its_repository(string path, string name) =>
        Assert.Equal(name, JobRow.ModelName(path));
}
