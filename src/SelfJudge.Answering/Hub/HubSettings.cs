namespace SelfJudge.Answering.Hub;

/// <summary>Where the Hugging Face hub and its cache are, by the variables that huggingface_hub reads.</summary>
internal sealed class HubSettings(Func<string, string?> environment)
{
    public string Cache => Path.GetFullPath(Place("HF_HUB_CACHE") ?? Place("HUGGINGFACE_HUB_CACHE") ?? Path.Combine(Home, "hub"));

    public bool IsOffline => Value("HF_HUB_OFFLINE")?.ToUpperInvariant() is "1" or "ON" or "YES" or "TRUE";

    /// <exception cref="UserError">It is no address.</exception>
    public Uri Endpoint =>
        Uri.TryCreate((Value("HF_ENDPOINT") ?? "https://huggingface.co").TrimEnd('/') + "/", UriKind.Absolute, out var address)
            && address.Scheme is "http" or "https" ? address : throw new UserError("HF_ENDPOINT: write it as https://HOST");

    /// <summary>From the environment, or as 'hf auth login' stored it.</summary>
    public string? Token => Value("HF_TOKEN") ?? ((Place("HF_TOKEN_PATH") ?? Path.Combine(Home, "token")) is var file && File.Exists(file)
        ? File.ReadAllText(file).Trim() : null);

    private static string User => Environment.GetFolderPath(Environment.SpecialFolder.UserProfile);

    private string Home => Place("HF_HOME") ?? Path.Combine(Place("XDG_CACHE_HOME") ?? Path.Combine(User, ".cache"), "huggingface");

    private string? Value(string name) => environment(name)?.Trim() is { Length: > 0 } value ? value : null;

    private string? Place(string name) => Value(name) is ['~', '/', .. var below] ? Path.Combine(User, below) : Value(name);
}
