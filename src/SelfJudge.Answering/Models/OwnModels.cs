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

    public async Task<ModelFiles?> FilesOf(string folder)
    {
        var hashing = Hashed(folder);
        return await Task.WhenAny(hashing, Task.Delay(TimeSpan.FromSeconds(20))) == hashing ? await hashing : null;
    }

    public async Task<byte[]> PartOf(string folder, string file, long from) => await (await Hashed(folder)).Part(folder, file, from);

    private Task<ModelFiles> Hashed(string folder) =>
        _files.GetOrAdd(Own(folder), f => new Lazy<Task<ModelFiles>>(() => Task.Run(() => ModelFiles.Of(f)))).Value;

    private string Own(string folder) =>
        _folders.Contains(folder) ? folder : throw new ForbiddenException($"{folder} is no model that this console asks about");
}
