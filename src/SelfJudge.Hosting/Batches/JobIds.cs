using System.Security.Cryptography;
using System.Text.RegularExpressions;

namespace SelfJudge.Hosting;

/// <summary>The ids of batches and of stored files, which begin as OpenAI's do.</summary>
internal static partial class JobIds
{
    private const int Digits = 12;

    public static string OfNewBatch() => "batch_" + RandomNumberGenerator.GetHexString(Digits, lowercase: true);

    public static string OfNewFile() => "file-" + RandomNumberGenerator.GetHexString(Digits, lowercase: true);

    public static bool IsBatch(string text) => Batch().IsMatch(text);

    /// <summary>The beginning of a batch's id that a text stands for, with or without "batch_"; null if it is none.</summary>
    public static string? BatchPrefix(string text) =>
        Abbreviated().Match(text) is { Success: true } match ? $"batch_{match.Groups["digits"].Value}" : null;

    public static bool IsFile(string text) => File().IsMatch(text);

    [GeneratedRegex(@"\Abatch_[0-9a-f]{12}\z")]
    private static partial Regex Batch();

    [GeneratedRegex(@"\A(batch_(?<digits>[0-9a-f]{1,12})|(?<digits>[0-9a-f]{4,12}))\z")]
    private static partial Regex Abbreviated();

    [GeneratedRegex(@"\Afile-[0-9a-f]{12}\z")]
    private static partial Regex File();
}
