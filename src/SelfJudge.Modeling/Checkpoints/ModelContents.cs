using System.IO.Hashing;
using System.Text;
using SelfJudge.Modeling.Files;
using SelfJudge.Modeling.Tokenizers;

namespace SelfJudge.Modeling.Checkpoints;

/// <summary>What a model's or an adapter's folder consists of. It lists, copies and identifies those files.</summary>
internal static class ModelContents
{
    private const int EndBytes = 1 << 16, SampleBytes = 1 << 14, SamplesOfTensor = 8;

    // Many folders also have their weights in other formats, which would double the size.
    private static readonly string[] LoadedKinds = [".json", ".jinja", ".model", ".safetensors"];

    /// <summary>The names of all its files, relative to the folder.</summary>
    public static List<string> Names(string folder) =>
        File.Exists(Path.Combine(folder, TokenizerSettings.ToolTemplateFile))
            ? [.. NamesOnTop(folder), TokenizerSettings.ToolTemplateFile] : NamesOnTop(folder);

    /// <summary>The files outside subfolders. A seal's format holds only these.</summary>
    public static List<string> NamesOnTop(string folder) =>
        [.. new DirectoryInfo(folder).GetFiles().Select(file => file.Name).Order(StringComparer.Ordinal)];

    /// <summary>The files that a host reads.</summary>
    public static List<string> LoadedNames(string folder)
    {
        var gguf = Path.GetFileName(ModelFolder.GgufIn(folder));
        return Names(folder).FindAll(name => (name == gguf || LoadedKinds.Contains(Path.GetExtension(name)))
            && !name.StartsWith("consolidated.", StringComparison.Ordinal));
    }

    /// <summary>Copies a model. The target appears whole or not at all.</summary>
    public static void Copy(string source, string target)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(target)!);
        AtomicFolder.Write(target, copy =>
        {
            foreach (var name in Names(source))
            {
                var file = Path.Combine(copy, name);
                Directory.CreateDirectory(Path.GetDirectoryName(file)!);
                File.Copy(Path.Combine(source, name), file);
            }
        });
    }

    /// <summary>A hash of samples of every tensor, and of all else that a host reads.</summary>
    public static string Fingerprint(string folder) => Hash(folder, LoadedNames(folder), SampledRanges);

    /// <summary>The same for the weights alone.</summary>
    public static string FingerprintOfWeights(string folder) =>
        Hash(folder, WeightFiles.In(folder).Select(file => Path.GetFileName(file)), SampledRanges);

    /// <summary>The fingerprint that versions up to 0.4.0 stored. It misses changes in the middle of a file.</summary>
    public static string FingerprintOfEnds(string folder) => Hash(folder, NamesOnTop(folder), Ends);

    private static string Hash(string folder, IEnumerable<string> names,
        Func<FileStream, IEnumerable<(long Start, int Bytes)>> rangesOf)
    {
        var hash = new XxHash128();
        var block = new byte[EndBytes];
        foreach (var name in names)
        {
            var path = Path.Combine(folder, name);
            using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite, bufferSize: 0);
            hash.Append(Encoding.UTF8.GetBytes($"{name}\n{file.Length}\n"));
            foreach (var (start, bytes) in rangesOf(file))
            {
                file.Position = start;
                var read = file.ReadAtLeast(block.AsSpan(0, bytes), bytes, throwOnEndOfStream: false);
                hash.Append(block.AsSpan(0, read));
            }
        }
        return Convert.ToHexStringLower(hash.GetCurrentHash());
    }

    private static IEnumerable<(long, int)> Ends(FileStream file) =>
        [(0, EndBytes), (Math.Max(0, file.Length - EndBytes), EndBytes)];

    private static IEnumerable<(long, int)> SampledRanges(FileStream file)
    {
        long[] bounds = [.. TensorStarts(file.Name).Order(), file.Length];
        for (var at = 0L; at < bounds[0]; at += EndBytes)
            yield return (at, EndBytes);
        foreach (var (start, end) in bounds.Zip(bounds.Skip(1)))
        {
            var bytes = (int)Math.Min(SampleBytes, end - start);
            for (var sample = 0; sample < SamplesOfTensor; sample++)
                yield return (start + (end - start - bytes) * sample / (SamplesOfTensor - 1), bytes);
        }
    }

    private static IEnumerable<long> TensorStarts(string file)
    {
        try
        {
            return Path.GetExtension(file) switch
            {
                ".safetensors" => SafeTensors.ReadHeader(file).Tensors.Values.Select(tensor => tensor.Start),
                ".gguf" => GgufHeader.Read(file).Tensors.Values.Select(tensor => tensor.Start),
                _ => [],
            };
        }
        catch (InvalidDataException)
        {
            return [0]; // Whoever loads the file reports its damage.
        }
    }
}
