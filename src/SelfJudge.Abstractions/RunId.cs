using System.IO.Hashing;
using System.Text;

namespace SelfJudge.Abstractions;

/// <summary>Computes a run's id in a cluster: the key of its <see cref="IRunGrain"/>.</summary>
public static class RunId
{
    private const int MaxLinks = 40; // as Linux has it

    /// <summary>
    /// The name of the run's folder plus a hash of its real path. All links to the folder give the same id; a copy of the folder elsewhere
    /// gets a different one.
    /// </summary>
    /// <exception cref="RunFolderException">The links in the path form a cycle.</exception>
    public static string Of(string folder) =>
        $"{NameOf(folder)}-{Convert.ToHexStringLower(XxHash128.Hash(Encoding.UTF8.GetBytes(RealPath(folder))))[..16]}";

    /// <summary>The run's display name: the name of its folder.</summary>
    public static string NameOf(string folder) => Path.GetFileName(Path.TrimEndingDirectorySeparator(folder));

    /// <summary>Resolves all links in a path. Parts that do not exist are kept as written.</summary>
    /// <exception cref="RunFolderException">The links form a cycle.</exception>
    public static string RealPath(string path)
    {
        var linksLeft = MaxLinks;
        return Follow("", Path.TrimEndingDirectorySeparator(Path.GetFullPath(path)));

        // Part by part, as the system does: behind a link, what is above is above where the link leads.
        string Follow(string from, string path)
        {
            var root = Path.GetPathRoot(path)!;
            var real = root.Length > 0 ? root : from;
            foreach (var part in path[root.Length..].Split([Path.DirectorySeparatorChar, Path.AltDirectorySeparatorChar],
                StringSplitOptions.RemoveEmptyEntries))
            {
                var next = Path.Combine(real, part);
                real = part == "." ? real
                    : part == ".." ? Path.GetDirectoryName(real) ?? real
                    : new DirectoryInfo(next).LinkTarget is not { } target ? next
                    : linksLeft-- > 0 ? Follow(real, target)
                    : throw new RunFolderException($"{next} leads through more than {MaxLinks} links");
            }
            return real;
        }
    }
}
