using System.CommandLine;
using SelfJudge.Answering;
using SelfJudge.Answering.Graders;
using SelfJudge.Client.Sessions;
using SelfJudge.Hosting;
using SelfJudge.Preferences.Recipes;

namespace SelfJudge.Client.SharedOptions;

/// <summary><c>--grader</c>: the user's own reward functions.</summary>
/// <param name="purpose">What they do in this command.</param>
internal sealed class GraderOption(string purpose, string name = "--grader")
{
    public Option<string[]> Option { get; } = new(name)
    {
        Description = $"{purpose} Write {GraderSpec.Forms}. On a cluster other than local, write a name that its silos have. "
            + "Several add up.",
    };

    /// <exception cref="UserError">One is wrong, or is not a mere name although a cluster is to run it.</exception>
    public List<GraderRecipe> Resolve(ParseResult parse, ClusterAddress? cluster)
    {
        var texts = (parse.GetValue(Option) ?? []).Select(text => GraderRecipe.IsName(text) && cluster is not null
            && !(cluster.IsLocal && GraderSpec.Parse([text], name)[0].Check is not null
                && !LocalCluster.Kept.Options.Any(option => option.StartsWith($"--grader={text}", StringComparison.Ordinal)))
            ? $"{{name: {text}}}" : text);
        var graders = GraderSpec.Parse(texts, name);
        Check(graders, cluster);
        return graders;
    }

    /// <summary>The same for commands whose requests carry only a grader's name.</summary>
    public List<GraderRecipe> ResolveForRequests(ParseResult parse, ClusterAddress? cluster) => Resolve(parse, cluster)
        .ConvertAll(grader => cluster is not null && grader.IsDefined ? grader with { Name = LocalGraders.NameOf(grader) } : grader);

    /// <summary>Checks graders, and gives them to the local cluster if that is to run them.</summary>
    /// <exception cref="UserError">One cannot be opened, or is not a mere name although a cluster is to run it.</exception>
    public static void Check(IEnumerable<GraderRecipe> graders, ClusterAddress? cluster)
    {
        foreach (var grader in graders.Where(grader => grader.IsDefined))
        {
            if (cluster is { IsLocal: false })
                throw new UserError($"grader {grader.Name}: a cluster runs only the graders that its operator registered. Start it with "
                    + $"--grader {grader.Name}=…, and give only the name here");
            GraderFactory.Check(grader, TimeProvider.System);
            if (cluster is not null)
                LocalGraders.Add(grader);
        }
    }

    /// <summary>Gives this process's silo the graders that are more than a name.</summary>
    public static DeviceChoice Register(DeviceChoice device, IEnumerable<GraderRecipe> graders) =>
        device with { Graders = [.. graders.Where(grader => grader.IsDefined)] };
}
