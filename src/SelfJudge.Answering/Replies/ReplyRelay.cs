using System.Threading.Channels;
using SelfJudge.Abstractions;

namespace SelfJudge.Answering.Replies;

/// <summary>A host died in the middle of a reply, and its replacement generated a different beginning.</summary>
public sealed class ReplyChangedException()
    : Exception("the model host died in the middle of this answer, and its replacement gives a different answer: ask again");

/// <summary>
/// Passes each piece of some replies on once. A host that takes over from one that died draws the same tokens from the same seeds, so
/// it repeats what was passed on already.
/// </summary>
internal sealed class ReplyRelay
{
    private readonly Channel<ReplyPiece> _pieces = Channel.CreateUnbounded<ReplyPiece>(); // bounded by the length that is asked for
    private readonly Dictionary<(int Sample, int Place), (string Text, bool IsLast)> _passed = [];

    public ChannelReader<ReplyPiece> Pieces => _pieces.Reader;

    /// <summary>Passes on what is new in a host's replies. Several hosts may be followed at once.</summary>
    /// <exception cref="ReplyChangedException">The host says something else than was passed on.</exception>
    public async Task<bool> Follow(IAsyncEnumerable<ReplyPiece> pieces, CancellationToken cancellation)
    {
        var heard = new Dictionary<int, int>();
        await foreach (var piece in pieces.WithCancellation(cancellation))
            lock (_passed)
            {
                var place = heard[piece.Sample] = heard.GetValueOrDefault(piece.Sample) + 1;
                var said = (piece.Text, piece.End is not null);
                if (_passed.TryAdd((piece.Sample, place), said))
                    _pieces.Writer.TryWrite(piece);
                else if (_passed[(piece.Sample, place)] != said)
                    throw new ReplyChangedException();
            }
        return true;
    }

    public void End() => _pieces.Writer.TryComplete();
}
