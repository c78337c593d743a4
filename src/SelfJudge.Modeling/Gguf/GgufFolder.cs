using System.IO.Hashing;
using System.Text;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Modeling.Files;

namespace SelfJudge.Modeling.Gguf;

/// <summary>Wraps a GGUF file in a model folder: a link to it, plus a configuration and a tokenizer built from its metadata.</summary>
public static class GgufFolder
{
    public const string Extension = ".gguf";

    /// <summary>The key that holds a <see cref="JudgeCard"/>. Other programs pass over it.</summary>
    internal const string JudgeKey = "selfjudge.judge";

    /// <summary>The file's folder in the user's local application data. It is written if it is missing or the file has changed.</summary>
    /// <exception cref="InvalidDataException">The file is damaged or uses an unsupported feature.</exception>
    public static string Of(string file)
    {
        file = Path.GetFullPath(file);
        var key = Convert.ToHexStringLower(XxHash64.Hash(Encoding.UTF8.GetBytes(file)));
        var folder = Path.Combine(OwnData.Folder("gguf"), key, Path.GetFileNameWithoutExtension(file));
        var (stamp, content) = (Path.Combine(folder, "source.txt"), Stamp(file));
        if (!File.Exists(stamp) || File.ReadAllText(stamp) != content)
            Write(file, folder);
        return folder;
    }

    internal static void Write(string file, string folder)
    {
        var header = GgufHeader.Read(file);
        AtomicFolder.Write(folder, temporary => GgufHeader.Naming(file, () =>
        {
            File.WriteAllText(Path.Combine(temporary, "config.json"), GgufConfig.Of(file, header).ToString());
            GgufTokenizerFiles.Write(header.Keys, temporary);
            if (GgufSampling.Generation(header.Keys) is { } generation)
                File.WriteAllText(Path.Combine(temporary, GgufSampling.FileName), generation.ToString());
            if (header.Keys[JudgeKey] is { } judge)
                JudgeCard.Unpack(judge.ToString(), temporary);
            FileLink.Create(Path.Combine(temporary, $"model{Extension}"), file);
            File.WriteAllText(Path.Combine(temporary, "source.txt"), Stamp(file));
            return temporary;
        }));
    }

    private static string Stamp(string file)
    {
        using var opened = File.OpenHandle(file); // follows links, as those of Hugging Face's cache
        return $"{file}\n{RandomAccess.GetLength(opened)} bytes\n{File.GetLastWriteTimeUtc(opened):O}\n";
    }
}
