using System.IO.Hashing;
using System.Text;

namespace SelfJudge.Modeling.Tokenizers;

/// <summary>
/// Keeps the tokenizer that was read last. A command asks for its model's several times, and hashing the files is far faster than
/// parsing them.
/// </summary>
internal static class LastTokenizer
{
    private static Entry? _last;

    /// <summary>The tokenizer of a folder. It is read unless the folder and the files' contents are those of the last call.</summary>
    public static TextTokenizer Of(string folder, Func<string, TextTokenizer> read)
    {
        var hash = HashOf(folder);
        return (_last is { } last && last.Hash == hash ? last : _last = new Entry(hash, read(folder))).Tokenizer;
    }

    private static UInt128 HashOf(string folder)
    {
        var hash = new XxHash128();
        string[] names = [.. TokenizerSettings.Files, "config.json", "generation_config.json"];
        foreach (var file in names.Select(name => new FileInfo(Path.Combine(folder, name))).Where(file => file.Exists))
        {
            hash.Append(Encoding.UTF8.GetBytes(file.FullName));
            // A pipe or a device has no length, and reading it might never end.
            if ((file.ResolveLinkTarget(returnFinalTarget: true) ?? file) is not FileInfo { Exists: true, Length: > 0 })
                continue;
            using var content = file.OpenRead();
            hash.Append(content);
        }
        return hash.GetCurrentHashAsUInt128();
    }

    private sealed record Entry(UInt128 Hash, TextTokenizer Tokenizer);
}
