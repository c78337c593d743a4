using SelfJudge.Answering;
using SelfJudge.Answering.Graders;
using SelfJudge.Preferences.Recipes;

namespace SelfJudge.Hosting.Sessions;

/// <summary>Gets a user's graders to the silos that are to run them.</summary>
internal static class ClusterGraders
{
    /// <param name="name">The option that gave them.</param>
    /// <exception cref="UserError">One is wrong, or is not a mere name although a cluster is to run it.</exception>
    public static List<GraderRecipe> Resolve(IEnumerable<string> given, string name, ClusterAddress? cluster)
    {
        var texts = given.Select(text => GraderRecipe.IsName(text) && cluster is not null
            && !(cluster.IsLocal && GraderSpec.Parse([text], name)[0].Check is not null
                && !LocalCluster.Kept.Options.Any(option =>
                option.StartsWith($"--grader={text}", StringComparison.Ordinal)))
            ? $"{{name: {text}}}" : text);
        var graders = GraderSpec.Parse(texts, name);
        Check(graders, cluster);
        return graders;
    }

    /// <summary>Checks graders, and gives them to the local cluster if that is to run them.</summary>
    /// <exception cref="UserError">
    /// One cannot be opened, or is not a mere name although a cluster is to run it.
    /// </exception>
    public static void Check(IEnumerable<GraderRecipe> graders, ClusterAddress? cluster)
    {
        foreach (var grader in graders.Where(grader => grader.IsDefined))
        {
            if (cluster is { IsLocal: false })
                throw new UserError($"grader {grader.Name}: a cluster runs only the graders that its operator "
                    + "registered. Start it with "
                    + $"--grader {grader.Name}=…, and give only the name here");
            GraderFactory.Check(grader, WallClock.Time);
            if (cluster is not null)
                LocalGraders.Add(grader);
        }
    }

    /// <summary>Gives this process's silo the graders that are more than a name.</summary>
    public static DeviceChoice Register(DeviceChoice device, IEnumerable<GraderRecipe> graders) =>
        device with { Graders = [.. graders.Where(grader => grader.IsDefined)] };
}
