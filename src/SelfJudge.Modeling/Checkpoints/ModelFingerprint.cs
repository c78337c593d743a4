namespace SelfJudge.Modeling.Checkpoints;

/// <summary>Identifies a model folder, and detects a rewrite. Large tensors are sampled, not read in full.</summary>
public static class ModelFingerprint
{
    public static string Of(string folder) => ModelContents.Fingerprint(folder);
}
