namespace SelfJudge.Modeling.Tokenizers;

/// <summary>A piece that text may become, with its logarithmic probability.</summary>
internal readonly record struct ScoredPiece(string Text, int Id, double Score);

/// <summary>
/// The most probable cut of a text into pieces (Kudo 2018, section 3.2), in one pass from left to right. What there is no piece for
/// becomes its UTF-8 bytes, or the unknown token, one for neighbouring characters.
/// </summary>
internal sealed class UnigramPieces
{
    private const double UnknownPenalty = 10;

    // The trie of all pieces: a node and a character lead to the next node.
    private readonly Dictionary<(int Node, char Next), int> _edges = [];
    private readonly List<(int Id, double Score)?> _pieces = [null];
    private readonly int[] _byteIds;
    private readonly int _unknown;
    private readonly double _unknownScore;
    private readonly bool _isSingle;

    /// <param name="lowest">The lowest score of the vocabulary; an unknown character costs ten more.</param>
    /// <param name="isSingle">Whether sums are kept in single precision, as SentencePiece has them: of two ways that are nearly as
    /// probable it decides which is taken.</param>
    public UnigramPieces(IEnumerable<ScoredPiece> pieces, double lowest, int[] byteIds, int unknown, bool isSingle)
    {
        _byteIds = byteIds;
        _unknown = unknown;
        _isSingle = isSingle;
        _unknownScore = Round(lowest - UnknownPenalty);
        foreach (var piece in pieces)
        {
            var node = 0;
            foreach (var c in piece.Text)
            {
                if (!_edges.TryGetValue((node, c), out var next))
                {
                    _edges.Add((node, c), next = _pieces.Count);
                    _pieces.Add(null);
                }
                node = next;
            }
            _pieces[node] = (piece.Id, piece.Score);
        }
    }

    /// <summary>Appends the ids of a text.</summary>
    public void Encode(ReadOnlySpan<char> text, List<int> output)
    {
        // The best way to each place: its score, where its last piece begins, and that piece's id; -1 is unknown.
        var ways = new (double Score, int From, int Id)[text.Length + 1];
        for (var i = 1; i <= text.Length; i++)
            ways[i].From = -1;
        for (int at = 0, length; at < text.Length; at += length)
        {
            length = char.IsHighSurrogate(text[at]) && at + 1 < text.Length ? 2 : 1;
            var (here, isKnown) = (ways[at].Score, false);
            var node = 0;
            for (var end = at; end < text.Length && _edges.TryGetValue((node, text[end]), out node);)
            {
                end++;
                if (_pieces[node] is not { } piece)
                    continue;
                Take(ref ways[end], piece.Score + here, at, piece.Id);
                isKnown |= end - at == length;
            }
            if (!isKnown)
                Take(ref ways[at + length], Round(_unknownScore + here), at, -1);
        }
        var pieces = new Stack<(int From, int To, int Id)>();
        for (var end = text.Length; end > 0; end = ways[end].From)
            pieces.Push((ways[end].From, end, ways[end].Id));
        var wasUnknown = false;
        foreach (var (from, to, id) in pieces)
        {
            var begin = output.Count;
            if (id >= 0)
                output.Add(id);
            else
                CharacterPieces.Spell(text[from..to], _byteIds, _unknown, output);
            if (wasUnknown && id < 0 && output[begin] == _unknown)
                output.RemoveAt(begin);
            wasUnknown = id < 0 && output[^1] == _unknown;
        }
    }

    private void Take(ref (double Score, int From, int Id) way, double score, int from, int id)
    {
        if (way.From < 0 || score > way.Score)
            way = (Round(score), from, id);
    }

    private double Round(double score) => _isSingle ? (float)score : score;
}
