using System.Diagnostics;
using SelfJudge.Grains.Runs;
using SelfJudge.Hosting.Access;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Hosting.Tests;

public sealed class AccessTokensTests : IDisposable
{
    private const string Token = "0123456789abcdef0123456789abcdef";

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Each_line_is_somebody_and_what_he_may_do()
    {
        var tokens = Open($"# who, what, by which token\n\nann look {Token}\n  bob\tsubmit  {Token}x 2\neve submit {Token}z 2 500");
        Assert.Equal(new Caller("ann", AccessRole.Look, new CallerQuota(null, null)), tokens.Find(Token));
        Assert.Equal(new Caller("bob", AccessRole.Submit, new CallerQuota(2, null)), tokens.Find(Token + "x"));
        Assert.Equal(new Caller("eve", AccessRole.Submit, new CallerQuota(2, 500)), tokens.Find(Token + "z"));
        Assert.Null(tokens.Find(Token + "y"));
        Assert.Null(tokens.Find(null));
    }

    [Theory]
    [InlineData("", " holds no access token: write a line NAME ROLE TOKEN")]
    [InlineData($"ann {Token}", ":1: write NAME ROLE TOKEN, optionally followed by a limit of concurrent runs and a limit of prompts")]
    [InlineData($"ann submit {Token} 0", ":1: the limits of runs and prompts after the token must be 1 or more")]
    [InlineData($"ann submit {Token} 2 all", ":1: the limits of runs and prompts after the token must be 1 or more")]
    [InlineData($"\nann god {Token}", ":2: roles are metrics, look, submit, administer")]
    [InlineData($"ann 1 {Token}", ":1: roles are metrics, look, submit, administer")]
    [InlineData("ann look secret", ":1: an access token has 32 characters or more: 'openssl rand -hex 32' makes one")]
    [InlineData($"ann look {Token}\nbob look {Token}", ":2: another line has the same token")]
    public void What_is_wrong_is_named_and_no_token_shown(string text, string problem) =>
        Assert.Equal(_folder.In("tokens") + problem, Assert.Throws<IOException>(() => Open(text)).Message);

    [Fact]
    public void Tokens_that_everybody_can_read_are_refused()
    {
        Needs.Posix("file modes");
        Debug.Assert(!OperatingSystem.IsWindows()); // for the platform analyzer
        Open($"ann look {Token}");
        File.SetUnixFileMode(_folder.In("tokens"), UnixFileMode.UserRead | UnixFileMode.OtherRead);
        Assert.StartsWith($"{_folder.In("tokens")} holds tokens, and everybody on this machine can read it",
            Assert.Throws<IOException>(() => AccessTokens.Open(_folder.In("tokens"))).Message, StringComparison.Ordinal);
    }

    private AccessTokens Open(string text)
    {
        File.WriteAllText(_folder.In("tokens"), text);
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(_folder.In("tokens"), UnixFileMode.UserRead | UnixFileMode.UserWrite);
        return AccessTokens.Open(_folder.In("tokens"));
    }
}
