using System.IO.Hashing;
using System.Text;

namespace SelfJudge.Modeling.Checkpoints;

/// <summary>
/// Identifies a model folder, and detects a rewrite, by the names, lengths, first bytes and last bytes of its files. Training changes
/// weights everywhere, so the files need not be read in full.
/// </summary>
public static class ModelFingerprint
{
    private const int BlockSize = 1 << 16;

    public static string Of(string folder)
    {
        var hash = new XxHash128();
        var block = new byte[BlockSize];
        foreach (var path in Directory.GetFiles(folder).Order(StringComparer.Ordinal))
        {
            using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite, bufferSize: 0);
            hash.Append(Encoding.UTF8.GetBytes($"{Path.GetFileName(path)}\n{file.Length}\n"));
            hash.Append(block.AsSpan(0, file.ReadAtLeast(block, BlockSize, throwOnEndOfStream: false)));
            file.Seek(-Math.Min(BlockSize, file.Length), SeekOrigin.End);
            hash.Append(block.AsSpan(0, file.ReadAtLeast(block, BlockSize, throwOnEndOfStream: false)));
        }
        return Convert.ToHexStringLower(hash.GetCurrentHash());
    }
}
