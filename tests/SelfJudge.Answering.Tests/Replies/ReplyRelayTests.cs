using System.Threading.Channels;
using SelfJudge.Abstractions;
using SelfJudge.Answering.Replies;
using SelfJudge.Preferences.Sampling;

namespace SelfJudge.Answering.Tests.Replies;

public sealed class ReplyRelayTests
{
    private readonly ReplyRelay _relay = new();

    [Fact]
    public async Task A_host_that_takes_over_goes_on_where_the_other_broke_off_however_the_samples_interleave()
    {
        await Follow(Piece(0, "the"), Piece(0, " dog"), Piece(1, "a"));
        await Follow(Piece(1, "a"), Piece(1, " cat", isLast: true), Piece(0, "the"), Piece(0, " dog"), Piece(0, " lives", isLast: true));
        Assert.Equal(["the dog lives", "a cat"], await Passed());
    }

    [Theory]
    [InlineData(" cat", false)]
    [InlineData(" dog", true)]
    public async Task A_host_that_says_something_else_or_ends_sooner_is_refused(string second, bool isLast)
    {
        await Follow(Piece(0, "the"), Piece(0, " dog"));
        await Assert.ThrowsAsync<ReplyChangedException>(() => Follow(Piece(0, "the"), Piece(0, second, isLast), Piece(0, " lives")));
        Assert.Equal(["the dog"], await Passed());
    }

    [Fact]
    public async Task A_host_that_comes_back_after_another_has_taken_over_adds_nothing()
    {
        var frozen = Channel.CreateUnbounded<ReplyPiece>();
        var first = _relay.Follow(frozen.Reader.ReadAllAsync(), default);
        await Follow(Piece(0, "the dog", isLast: true));
        frozen.Writer.TryWrite(Piece(0, "the dog", isLast: true));
        frozen.Writer.Complete();
        await first;
        Assert.Equal(["the dog"], await Passed());
    }

    private static ReplyPiece Piece(int sample, string text, bool isLast = false) =>
        new(sample, text, [], isLast ? new ReplyEnd(FinishReason.Stop, new ResponseIds([], []), 0) : null);

    private Task<bool> Follow(params ReplyPiece[] pieces) => _relay.Follow(pieces.ToAsyncEnumerable(), default);

    private async Task<IEnumerable<string>> Passed()
    {
        _relay.End();
        return ReplyPiece.Join(await _relay.Pieces.ReadAllAsync().ToListAsync()).Select(reply => reply.Text);
    }
}
