using System.Collections.Concurrent;
using SelfJudge.Abstractions;
using SelfJudge.Grains.Replicas;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Runs.Models;

namespace SelfJudge.Answering.Models;

/// <summary>The folders of the models that this console asks about, for hosts that do not see them. They get no others.</summary>
internal sealed class OwnModels(IEnumerable<ModelReference> models) : IModelOwner
{
    private readonly HashSet<string> _folders = [.. models.Select(m => m.Folder).OfType<string>()];
    private readonly ConcurrentDictionary<string, Lazy<Task<ModelFiles>>> _files = new(StringComparer.Ordinal);

    public Task<string> FingerprintOf(string folder) => Task.Run(() => ModelFingerprint.Of(Own(folder)));

    public Task<ModelFiles> FilesOf(string folder) =>
        _files.GetOrAdd(Own(folder), f => new Lazy<Task<ModelFiles>>(() => Task.Run(() => ModelFiles.Of(f)))).Value;

    public async Task<byte[]> PartOf(string folder, string file, long from) => await (await FilesOf(folder)).Part(folder, file, from);

    private string Own(string folder) =>
        _folders.Contains(folder) ? folder : throw new UnauthorizedAccessException($"{folder} is no model that this console asks about");
}
