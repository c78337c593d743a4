using Orleans.Concurrency;
using SelfJudge.Abstractions;
using SelfJudge.Runs.Models;

namespace SelfJudge.Grains.Replicas;

/// <summary>A model host that loads what a console asks about, which may lie where that is and nowhere else. Its key is the host's
/// name, and it lives where the host is.</summary>
[Alias("sj.IModelLoaderGrain")]
public interface IModelLoaderGrain : IGrainWithStringKey
{
    /// <summary>Loads a model: from the folder that it names, where that holds the very same here, and else from a copy that it
    /// fetches.</summary>
    /// <returns>Whether it is there; else its copy is on the way, and is to be asked for again.</returns>
    [Alias("Load"), ResponseTimeout(LongCalls.Limit)]
    Task<bool> Load(ModelReference model, IModelOwner owner);

    /// <summary>The first of some templates that is another file here, or is not there; null where all are the same.</summary>
    [Alias("FindOther")]
    Task<string?> FindOther(TemplateFiles templates);
}

/// <summary>The SHA-256 of each template that is a file, by its path.</summary>
[GenerateSerializer, Immutable, Alias("sj.TemplateFiles")]
public sealed record TemplateFiles([property: Id(0)] IReadOnlyDictionary<string, string> Hashes);

/// <summary>Who has models, and sends them to model hosts that do not see them. One host does not wait for another.</summary>
[Alias("sj.IModelOwner")]
public interface IModelOwner : IGrainObserver
{
    /// <summary>What is quickly found out, and tells a folder from almost all others.</summary>
    [Alias("FingerprintOf"), ResponseTimeout("00:02:00"), AlwaysInterleave]
    Task<string> FingerprintOf(string folder);

    /// <summary>Null while they are still being hashed, which may take any time: ask again.</summary>
    [Alias("FilesOf"), ResponseTimeout("00:02:00"), AlwaysInterleave]
    Task<ModelFiles?> FilesOf(string folder);

    /// <summary>A part of a file, from a byte on; nothing behind its end.</summary>
    [Alias("PartOf"), ResponseTimeout("00:02:00"), AlwaysInterleave]
    Task<byte[]> PartOf(string folder, string file, long from);
}
