namespace SelfJudge.Preferences.Templates;

/// <summary>Roles as data files name them.</summary>
public static class Roles
{
    private static readonly Dictionary<string, Role> Named = Enum.GetValues<Role>()
        .ToDictionary(r => r.ToString(), StringComparer.OrdinalIgnoreCase);

    /// <summary>The known role names, for error messages.</summary>
    public const string Known = "system, user or assistant";

    /// <summary>The role with the given name, ignoring case; null if there is none.</summary>
    public static Role? Find(string name) => Named.TryGetValue(name, out var role) ? role : null;
}
