namespace SelfJudge.Answering.Models;

/// <summary>The factor by which an adapter's change to its base model is multiplied.</summary>
internal static class AdapterStrength
{
    public const double Most = 4;

    /// <exception cref="UserError">The model has no adapter, or the strength is out of range.</exception>
    public static double Checked(double strength, bool hasAdapter, string model)
    {
        if (strength is not (>= 0 and <= Most))
            throw new UserError($"the strength of an adapter is from 0 to {Most}, not {strength}");
        if (!hasAdapter)
            throw new UserError($"--strength scales an adapter, and {model} has none: name an adapter, or a run that "
                + "trained one");
        return strength;
    }

    /// <summary>What follows a model's name. It is part of ids and hashes, so it must stay empty at 1.</summary>
    public static string Suffix(double strength) =>
        strength == 1 ? "" : FormattableString.Invariant($" at strength {strength}");
}
