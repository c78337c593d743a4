using System.Security.Cryptography;
using System.Text;
using SelfJudge.Modeling.Checkpoints;

namespace SelfJudge.Runs.Models;

/// <summary>The files of a model's folder, by which two hosts know that they have the same model.</summary>
/// <param name="Hashes">The SHA-256 of each file, by its name.</param>
/// <param name="Bytes">The total length of the files.</param>
public sealed record ModelFiles(IReadOnlyDictionary<string, string> Hashes, long Bytes)
{
    // A cluster message has room for about six parts.
    private const int Buffer = 1 << 20, PartBytes = 1 << 24;

    /// <summary>A hash that identifies this set of files.</summary>
    public string Hash => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(
        string.Concat(Hashes.OrderBy(h => h.Key, StringComparer.Ordinal).Select(h => $"{h.Value} {h.Key}\n")))));

    /// <summary>Hashes the model files in a folder.</summary>
    public static ModelFiles Of(string folder)
    {
        var files = ModelContents.LoadedNames(folder)
            .ToDictionary(n => n, n => Read(Path.Combine(folder, n)), StringComparer.Ordinal);
        return new ModelFiles(files.ToDictionary(f => f.Key, f => f.Value.Hash, StringComparer.Ordinal), files.Values.Sum(f => f.Length));
    }

    /// <summary>Whether a folder has these files and no other model files. An unreadable folder gives false.</summary>
    public bool AreIn(string folder)
    {
        try
        {
            return Directory.Exists(folder) && ModelContents.LoadedNames(folder) is var names
                && names.Count == Hashes.Count
                && names.TrueForAll(Hashes.ContainsKey) && names.TrueForAll(n => HashOf(Path.Combine(folder, n)) == Hashes[n]);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    /// <summary>A part of one of the files, from a byte offset; empty past the end of the file.</summary>
    /// <exception cref="ArgumentException">The file is not one of the model's.</exception>
    public async Task<byte[]> Part(string folder, string file, long from)
    {
        if (!Hashes.ContainsKey(file))
            throw new ArgumentException($"{file} is no file of the model {folder}", nameof(file));
        using var opened = File.OpenHandle(Path.Combine(folder, file), options: FileOptions.Asynchronous);
        var part = new byte[Math.Clamp(RandomAccess.GetLength(opened) - from, 0, PartBytes)];
        return part[..await RandomAccess.ReadAsync(opened, part, from)];
    }

    /// <summary>The SHA-256 of a file.</summary>
    public static string HashOf(string file) => Read(file).Hash;

    private static (string Hash, long Length) Read(string file)
    {
        using var content = new FileStream(file, FileMode.Open, FileAccess.Read, FileShare.Read, Buffer, FileOptions.SequentialScan);
        return (Convert.ToHexStringLower(SHA256.HashData(content)), content.Length);
    }
}
