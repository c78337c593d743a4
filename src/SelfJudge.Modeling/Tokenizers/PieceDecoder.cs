using System.Text;
using System.Text.Json;

namespace SelfJudge.Modeling.Tokenizers;

/// <summary>What the decoder of a <c>tokenizer.json</c> makes of each piece by itself, so that text can come token by token.</summary>
/// <param name="BytesOf">The bytes of a piece, which may be part of a character.</param>
/// <param name="HasBytePieces">Whether there are pieces that spell a byte, such as &lt;0x0A>.</param>
internal sealed record PieceDecoder(Func<string, byte[]> BytesOf, DroppedSpaces DroppedSpaces, bool HasBytePieces = false)
{
    /// <exception cref="InvalidDataException">A step is not supported, or not where it stands.</exception>
    public static PieceDecoder Of(IReadOnlyList<JsonElement> steps)
    {
        // Without a decoder there is a space between tokens.
        if (steps.Count == 0)
            return new PieceDecoder(piece => Encoding.UTF8.GetBytes(' ' + piece), DroppedSpaces.First);
        Func<string, string> text = piece => piece;
        var dropped = DroppedSpaces.None;
        var isFused = false;
        var hasBytes = false;
        foreach (var step in steps)
            switch (step.Type())
            {
                case "ByteLevel" when steps.Count == 1:
                    return new PieceDecoder(ByteAlphabet.BytesOf, DroppedSpaces.None);
                case "Metaspace" when !isFused:
                    text = Then(text, piece => piece.Replace('▁', ' '));
                    dropped = PreTokenizers.MetaspaceScheme(step) == "never" ? dropped : DroppedSpaces.OfFirstToken;
                    break;
                case "Replace" when !isFused:
                    var (pattern, content) = (step.Pattern(), step.String("content") ?? "");
                    text = Then(text, piece => pattern.Replace(piece, content));
                    break;
                case "ByteFallback" when !isFused:
                    hasBytes = true;
                    break;
                case "Fuse":
                    isFused = true;
                    break;
                case "Strip" when isFused && step.String("content") == " " && step.Number("stop") == 0 && step.Number("start") is 0 or 1:
                    dropped = step.Number("start") == 1 ? DroppedSpaces.First : dropped;
                    break;
                case var type:
                    throw new InvalidDataException($"the decoder {type} is not supported as it stands here; supported are ByteLevel, or "
                        + "Metaspace, Replace, ByteFallback and Fuse, and behind it a Strip of the first space");
            }
        return new PieceDecoder(piece => text(piece) is var result && hasBytes && CharacterPieces.ByteOf(result) is { } value ? [value]
            : Encoding.UTF8.GetBytes(result), dropped, hasBytes);
    }

    private static Func<string, string> Then(Func<string, string> first, Func<string, string> second) => piece => second(first(piece));
}
