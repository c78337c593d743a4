using Orleans.Concurrency;
using SelfJudge.Abstractions;
using SelfJudge.Runs.Models;

namespace SelfJudge.Grains.Replicas;

/// <summary>
/// Loads the models that a console asks for, whose files may exist only on the console's machine. Its key is the host's name, and it lives
/// on the host's silo.
/// </summary>
[Alias("sj.IModelLoaderGrain")]
public interface IModelLoaderGrain : IGrainWithStringKey
{
    /// <summary>Loads a model from its folder if this silo has identical files there, and otherwise from a copy that it fetches.</summary>
    /// <param name="owner">The source of the model's files; null uses the folder as this silo sees it.</param>
    /// <returns>Whether the model is loaded. If not, the copy is still being fetched and the caller should ask again.</returns>
    [Alias("Load"), ResponseTimeout(LongCalls.Limit)]
    Task<bool> Load(ModelReference model, IModelOwner? owner);

    /// <summary>The first template that differs or is missing on this silo; null if all are the same.</summary>
    [Alias("FindOther")]
    Task<string?> FindOther(TemplateFiles templates);
}

/// <summary>Frees models of a host, whose name is its key. Whoever still needs one loads it again.</summary>
[Alias("sj.IModelUnloaderGrain")]
internal interface IModelUnloaderGrain : IGrainWithStringKey
{
    [Alias("Unload"), ResponseTimeout(LongCalls.Limit)]
    Task Unload(string[] models);
}

/// <summary>The SHA-256 of each template that is a file, by its path.</summary>
[GenerateSerializer, Immutable, Alias("sj.TemplateFiles")]
public sealed record TemplateFiles([property: Id(0)] IReadOnlyDictionary<string, string> Hashes);

/// <summary>Owns models and sends them to model hosts that cannot see them. One host does not wait for another.</summary>
[Alias("sj.IModelOwner")]
public interface IModelOwner : IGrainObserver
{
    /// <summary>A fingerprint that is quick to compute and tells a folder from almost all others; empty if every byte counts.</summary>
    [Alias("FingerprintOf"), ResponseTimeout("00:02:00"), AlwaysInterleave]
    Task<string> FingerprintOf(string folder);

    /// <summary>The folder's files; null while they are still being hashed, which may take any time. The caller then asks again.</summary>
    [Alias("FilesOf"), ResponseTimeout("00:02:00"), AlwaysInterleave]
    Task<ModelFiles?> FilesOf(string folder);

    /// <summary>A part of a file, from a byte offset; empty past the end of the file.</summary>
    [Alias("PartOf"), ResponseTimeout("00:02:00"), AlwaysInterleave]
    Task<byte[]> PartOf(string folder, string file, long from);
}
