using System.IO.Hashing;
using System.Text;
using System.Text.RegularExpressions;
using SelfJudge.Abstractions;
using SelfJudge.Modeling.Checkpoints;

namespace SelfJudge.Answering.Models;

/// <summary>
/// A host loads nothing under an id that it knows, so an id says what is behind it. Its last part, the fingerprint of
/// all tensors, is missing from the ids that results files of version 0.4.0 were made with.
/// </summary>
internal static partial class ModelIds
{
    public static IReadOnlyList<ModelReference> WithContent(IReadOnlyList<ModelReference> chain)
    {
        var ids = chain.DistinctBy(model => model.Id)
            .ToDictionary(model => model.Id, model => $"{model.Id}#{SettingsOf(model)}{TensorsOf(model.Folder)}");
        return [.. chain.Select(m => m with { Id = ids[m.Id], BaseId = m.BaseId is null ? null : ids[m.BaseId] })];
    }

    /// <summary>What counts of an id in a job's hash. A seal covers every weight already.</summary>
    /// <param name="asBefore">Whether the job was begun by version 0.4.0 or an earlier one.</param>
    public static string InJob(string id, bool asBefore) =>
        Tensors().Replace(id, part => asBefore || part.Groups["sealed"].Success ? "" : part.Value);

    private static string SettingsOf(ModelReference model)
    {
        var weights = model.Folder is null ? model.Initial!.ToString() : ModelContents.FingerprintOfEnds(model.Folder);
        var template = model.DialogueTemplate;
        var text = File.Exists(template) ? File.ReadAllText(template) : template;
        var content = $"{weights}\n{text}\n{model.MaxLength}\n{model.MaxActiveSequences}{model.Thinking}";
        return Convert.ToHexStringLower(XxHash64.Hash(Encoding.UTF8.GetBytes(content)));
    }

    private static string TensorsOf(string? folder) => folder is null ? ""
        : (FolderSeal.HashOf(folder) is null ? "~" : "~s") + ModelContents.Fingerprint(folder)[..16];

    [GeneratedRegex("(?<=#[0-9a-f]{16})~(?<sealed>s)?[0-9a-f]{16}")]
    private static partial Regex Tensors();
}
