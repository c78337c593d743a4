using System.Text.Json;
using System.Text.RegularExpressions;
using SelfJudge.Modeling.Files;
using SelfJudge.Preferences.Serialization;
using SelfJudge.Preferences.Tasks;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Modeling.Checkpoints;

/// <summary>
/// The file <c>judge.json</c>, which marks a model or an adapter as a pointwise judge and names its templates. Template files are stored
/// beside it. A folder without the file judges pairwise.
/// </summary>
public static partial class JudgeCard
{
    public const string FileName = "judge.json";

    private const string Pointwise = "pointwise";

    private static readonly JsonSerializerOptions Json = new(JsonStyle.Strict) { WriteIndented = true };

    /// <summary>Writes the card if the templates are pointwise.</summary>
    /// <param name="templates">Names, or paths of files.</param>
    public static void Write(string folder, IReadOnlyList<string> templates)
    {
        if (!JudgeTemplate.ByName(templates[0]).Form.GivesScores())
            return;
        List<string> names = [.. templates.Select((name, i) => JudgeTemplate.IsFile(name) ? $"judge-{i + 1}.yaml" : name)];
        foreach (var (source, name) in templates.Zip(names).Where(t => JudgeTemplate.IsFile(t.First)))
            AtomicFolder.WriteFile(Path.Combine(folder, name), File.ReadAllText(source));
        AtomicFolder.WriteFile(Path.Combine(folder, FileName), JsonSerializer.Serialize(new Content(Pointwise, names), Json));
    }

    /// <summary>The pointwise templates of a folder, by name or absolute path; null if it has no card.</summary>
    /// <exception cref="CheckpointException">The card is damaged.</exception>
    public static IReadOnlyList<string>? Read(string folder)
    {
        var file = Path.GetFullPath(Path.Combine(folder, FileName));
        if (!File.Exists(file))
            return null;
        try
        {
            if (JsonSerializer.Deserialize<Content>(File.ReadAllText(file), Json) is not { Form: Pointwise, Templates: [_, ..] names }
                || names.Exists(name => name is null || name != Path.GetFileName(name)))
                throw new JsonException("it needs the form pointwise and a list of templates");
            var templates = names.ConvertAll(name => JudgeTemplate.IsFile(name) ? Path.GetFullPath(Path.Combine(folder, name)) : name);
            return PointwiseTemplates.FindProblem(templates, JudgeForm.Pointwise) is { } problem ? throw new JsonException(problem)
                : templates;
        }
        catch (Exception e) when (e is JsonException or ArgumentException)
        {
            throw new CheckpointException($"{file} is damaged: {e.Message}. Put it back from a copy, or delete it and name the judge's "
                + "template with --judge-template");
        }
    }

    /// <summary>Copies the judge card, the probe and the task to a folder derived from the source folder.</summary>
    public static void Copy(string from, string to)
    {
        if (Read(from) is { } templates)
            Write(to, templates);
        if (ProbeFile.Find(from) is { } probe)
            ProbeFile.Write(to, probe);
        if (TaskFile.Find(from) is { } task)
            TaskFile.Write(to, task);
    }

    /// <summary>Card, templates and task as one text, for formats that are one file; null if there are none.</summary>
    internal static string? Pack(string folder, TaskCard? task)
    {
        var files = (Read(folder) ?? []).Where(JudgeTemplate.IsFile)
            .Union([Path.Combine(folder, FileName)]).Where(File.Exists)
            .ToDictionary(file => Path.GetFileName(file), File.ReadAllText);
        if (task is not null)
            files[TaskFile.Name] = task.ToJson();
        return files.Count == 0 ? null : JsonSerializer.Serialize(files);
    }

    /// <summary>Writes what <see cref="Pack"/> made into a folder.</summary>
    /// <exception cref="CheckpointException">The text is something else.</exception>
    internal static void Unpack(string packed, string folder)
    {
        try
        {
            foreach (var (name, text) in JsonSerializer.Deserialize<Dictionary<string, string?>>(packed) ?? [])
                File.WriteAllText(Path.Combine(folder, OwnFile().IsMatch(name) ? name : throw new JsonException($"it names {name}")), text);
        }
        catch (JsonException e)
        {
            throw new CheckpointException($"what it says of its judge is damaged: {e.Message}");
        }
    }

    [GeneratedRegex(@"\A((judge|task)\.json|judge-[0-9]{1,4}\.yaml)\z")]
    private static partial Regex OwnFile();

    private sealed record Content(string Form, List<string> Templates);
}
