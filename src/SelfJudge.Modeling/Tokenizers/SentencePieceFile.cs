using Google.Protobuf;

namespace SelfJudge.Modeling.Tokenizers;

/// <summary>What a piece of a SentencePiece model is.</summary>
internal enum PieceType { Normal = 1, Unknown = 2, Control = 3, UserDefined = 4, Unused = 5, Byte = 6 }

internal readonly record struct SentencePiece(string Text, float Score, PieceType Type);

/// <summary>The parts of a SentencePiece model file that Microsoft.ML.Tokenizers reads but does not show: scores and types of the pieces,
/// the kind of model, and what it makes of texts.</summary>
internal sealed record SentencePieceFile(IReadOnlyList<SentencePiece> Pieces, bool IsBytePair, SentencePieceNormalizer Normalizer)
{
    // Field numbers of sentencepiece_model.proto. Fields that a file leaves out have proto2's defaults.
    private const int PiecesField = 1, TrainerField = 2, NormalizerField = 3, DenormalizerField = 5;
    private const int TextField = 1, ScoreField = 2, TypeField = 3;
    private const int ModelTypeField = 3, SuffixField = 24;
    private const int MapField = 2, DummyPrefixField = 3, ExtraSpacesField = 4, EscapeField = 5;
    private const int UnigramModel = 1, BytePairModel = 2;

    /// <exception cref="InvalidProtocolBufferException">These are not the bytes of such a file.</exception>
    /// <exception cref="InvalidDataException">The file asks for something that is not supported.</exception>
    public static SentencePieceFile Parse(byte[] bytes)
    {
        var pieces = new List<SentencePiece>();
        var modelType = UnigramModel;
        var normalizer = new SentencePieceNormalizer();
        var denormalizer = normalizer;
        var input = new CodedInputStream(bytes);
        while (input.ReadTag() is var tag and not 0)
            switch (WireFormat.GetTagFieldNumber(tag))
            {
                case PiecesField: pieces.Add(ParsePiece(input.ReadBytes().CreateCodedInput())); break;
                case TrainerField: (modelType, normalizer) = ParseTrainer(input.ReadBytes().CreateCodedInput(), normalizer); break;
                case NormalizerField: normalizer = ParseNormalizer(input.ReadBytes().CreateCodedInput(), normalizer); break;
                case DenormalizerField: denormalizer = ParseNormalizer(input.ReadBytes().CreateCodedInput(), denormalizer); break;
                default: input.SkipLastField(); break;
            }
        if (modelType is not (UnigramModel or BytePairModel))
            throw new InvalidDataException($"its model_type is {(modelType == 3 ? "WORD" : "CHAR")}; supported are UNIGRAM and BPE");
        if (denormalizer.Map is not null)
            throw new InvalidDataException("it replaces characters of the text of ids (denormalizer_spec), which is not supported");
        return new SentencePieceFile(pieces, modelType == BytePairModel, normalizer);
    }

    private static SentencePiece ParsePiece(CodedInputStream input)
    {
        var piece = new SentencePiece("", 0, PieceType.Normal);
        while (input.ReadTag() is var tag and not 0)
            switch (WireFormat.GetTagFieldNumber(tag))
            {
                case TextField: piece = piece with { Text = input.ReadString() }; break;
                case ScoreField: piece = piece with { Score = input.ReadFloat() }; break;
                case TypeField: piece = piece with { Type = (PieceType)input.ReadEnum() }; break;
                default: input.SkipLastField(); break;
            }
        return piece;
    }

    private static (int ModelType, SentencePieceNormalizer Normalizer) ParseTrainer(CodedInputStream input,
        SentencePieceNormalizer normalizer)
    {
        var type = UnigramModel;
        while (input.ReadTag() is var tag and not 0)
            switch (WireFormat.GetTagFieldNumber(tag))
            {
                case ModelTypeField: type = input.ReadEnum(); break;
                case SuffixField: normalizer = normalizer with { IsSuffix = input.ReadBool() }; break;
                default: input.SkipLastField(); break;
            }
        return (type, normalizer);
    }

    private static SentencePieceNormalizer ParseNormalizer(CodedInputStream input, SentencePieceNormalizer normalizer)
    {
        while (input.ReadTag() is var tag and not 0)
            switch (WireFormat.GetTagFieldNumber(tag))
            {
                case MapField: normalizer = normalizer with { Map = ParseMap(input.ReadBytes()) }; break;
                case DummyPrefixField: normalizer = normalizer with { AddsDummyPrefix = input.ReadBool() }; break;
                case ExtraSpacesField: normalizer = normalizer with { RemovesExtra = input.ReadBool() }; break;
                case EscapeField: normalizer = normalizer with { Escapes = input.ReadBool() }; break;
                default: input.SkipLastField(); break;
            }
        return normalizer;
    }

    private static CharacterMap? ParseMap(ByteString bytes) => bytes.IsEmpty ? null : CharacterMap.Parse(bytes.Span);
}
