using SelfJudge.Answering.Answers;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Answering.Tests.Answers;

public sealed class ResultLinesTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("{\"index\":0}\n{\"index\":1}\n", "{\"index\":0}\n{\"index\":1}\n")]
    [InlineData("{\"index\":0}\n{\"index\":1", "{\"index\":0}\n")] // a line cut short
    [InlineData("{\"index\":0}\n{\"in", "{\"index\":0}\n")] // before its key was whole
    [InlineData("{\"index\":0}\n{\"summary\":1}\n", "{\"index\":0}\n")]
    [InlineData("{\"index\":0}\n{\"sum", "{\"index\":0}\n")]
    [InlineData("{\"index\":0", "")]
    [InlineData("", "")]
    public void A_summary_and_what_a_crash_has_left_of_a_line_are_cut_off(string text, string whole) =>
        Assert.Equal((whole, whole), (Read(text), File.ReadAllText(_folder.In("f"))));

    [Fact]
    public void A_file_of_somebody_else_is_not_cut()
    {
        Assert.EndsWith("f:3: no line that this command writes; name another file with --out",
            Assert.Throws<UserError>(() => Read("a\nb\nnotes")).Message);
        Assert.Equal("a\nb\nnotes", File.ReadAllText(_folder.In("f")));
    }

    private string Read(string text)
    {
        File.WriteAllText(_folder.In("f"), text);
        return string.Concat(ResultLines.Read(_folder.In("f"), "{\"index\":", (_, line) => line + "\n", "{\"summary\":"));
    }
}
