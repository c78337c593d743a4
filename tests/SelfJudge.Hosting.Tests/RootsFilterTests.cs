using SelfJudge.Abstractions;
using SelfJudge.Grains.Training;

namespace SelfJudge.Hosting.Tests;

public sealed class RootsFilterTests
{
    private static readonly string[] Places = ["Folder", "Path", "File", "Template", "Recipe"];

    /// <summary>What is found here and not in the list needs a look by the filter, and then its line.</summary>
    [Fact]
    public void Everything_is_known_by_which_a_call_names_a_place_on_a_silos_disks()
    {
        var (found, seen) = (new SortedSet<string>(StringComparer.Ordinal), new HashSet<Type>());
        foreach (var method in new[] { typeof(IRunGrain), typeof(ITrainerGrain) }.SelectMany(t => t.Assembly.GetTypes())
            .Where(t => t.IsInterface && t.IsAssignableTo(typeof(IGrain))).SelectMany(t => t.GetMethods()))
            foreach (var parameter in method.GetParameters())
                Look(parameter.ParameterType, $"{method.Name}.{parameter.Name}");
        Assert.Equal(
        [
            "CompareRequest.Templates",
            "JudgeRequest.Templates",
            "ModelPart.file", "ModelPart.folder", // of what a RunRequest named that the trainer was asked about before, and nothing else
            "ModelReference.DialogueTemplate", "ModelReference.Folder",
            "Probe.ReaderPath", // a host only repeats it in a message
            "PromptRequest.JudgeTemplates", // goes on in a CompareRequest
            "RunRequest.Folder", "RunRequest.Recipe",
            "TemplateFiles.Hashes",
            "TemplateJudgment.Principle", // a word in a verdict, and no file
            "TemplateJudgment.RemarkFirst", "TemplateJudgment.RemarkSecond", // the faults that a judge found
            "TournamentRequest.Templates", // so does this
        ], found);

        void Look(Type type, string name)
        {
            var texts = type == typeof(string) || type.IsAssignableTo(typeof(IEnumerable<string>));
            if (texts && Places.Any(p => name.Contains(p, StringComparison.OrdinalIgnoreCase)))
                found.Add(name);
            foreach (var inner in type.GetGenericArguments())
                Look(inner, name);
            if (!type.Assembly.GetName().Name!.StartsWith("SelfJudge.", StringComparison.Ordinal) || !seen.Add(type))
                return;
            foreach (var property in type.GetProperties())
                Look(property.PropertyType, $"{type.Name}.{property.Name}");
            foreach (var derived in type.Assembly.GetTypes().Where(type.IsAssignableFrom))
                Look(derived, name);
        }
    }
}
