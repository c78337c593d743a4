using System.Text.Json;
using SelfJudge.Abstractions;
using SelfJudge.Answering;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Folders;

namespace SelfJudge.Hosting;

/// <summary>How a batch is answered. It is stored with the batch, so that any silo can go on with it.</summary>
/// <param name="Fingerprints">Of the models' folders when the batch was made.</param>
internal sealed record BatchPlan(IReadOnlyList<BatchModel> Models, Dictionary<string, string> Fingerprints)
{
    /// <summary>For a batch of prompts.</summary>
    public ulong Seed { get; init; }

    /// <summary>For a batch of OpenAI's requests: their route.</summary>
    public string? Endpoint { get; init; }

    /// <summary>What an HTTP caller wants stored with the batch.</summary>
    public Dictionary<string, string>? Metadata { get; init; }

    public static BatchPlan Of(params IReadOnlyList<BatchModel> models) =>
        new(models, PartsOf(models).Select(m => m.Folder).OfType<string>().Distinct().ToDictionary(f => f, ModelFingerprint.Of));

    public static BatchPlan FromJson(string json) => JsonSerializer.Deserialize<BatchPlan>(json)!;

    public string ToJson() => JsonSerializer.Serialize(this);

    /// <param name="roots">Null if callers may name any folder.</param>
    /// <exception cref="UnauthorizedAccessException">A model or template lies outside the roots.</exception>
    /// <exception cref="UserError">As <see cref="CheckModels"/>.</exception>
    public void Check(CallersRoots? roots)
    {
        foreach (var part in PartsOf(Models))
            roots?.Check(part);
        roots?.CheckTemplates(Models.SelectMany(m => m.Model.JudgeTemplates).Where(JudgeTemplate.IsFile));
        CheckModels();
    }

    /// <exception cref="UserError">This silo does not see a model, or the model has changed.</exception>
    public void CheckModels()
    {
        foreach (var folder in PartsOf(Models).Select(m => m.Folder).OfType<string>().Distinct())
        {
            if (!Directory.Exists(folder))
                throw new UserError($"a silo does not see {folder}: a batch outlives its console, so put the model where all silos see "
                    + "it, or submit without --detach");
            if (!IsUnchanged(folder))
                throw new UserError($"{folder} has changed since the batch was submitted: put the model back, or submit a new batch");
        }
    }

    /// <summary>What model hosts call its models.</summary>
    public IEnumerable<string> Ids() => PartsOf(Models).Select(part => part.Id);

    public bool HasSameModels() => Fingerprints.Keys.All(folder => Directory.Exists(folder) && IsUnchanged(folder));

    private bool IsUnchanged(string folder) => Fingerprints.GetValueOrDefault(folder) is { } stored
        && (stored == ModelContents.Fingerprint(folder) || stored == ModelContents.FingerprintOfEnds(folder));

    private static IEnumerable<ModelReference> PartsOf(IEnumerable<BatchModel> models) => models.SelectMany(m =>
        m.Model.Chain.Concat(m.Model.Prior.IsUsed ? m.Model.Reference : []).Concat(m.Model.Reader is { } reader ? [reader] : []));
}
