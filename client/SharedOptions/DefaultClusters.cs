using System.CommandLine;
using SelfJudge.Client.Sessions;
using SelfJudge.Hosting;

namespace SelfJudge.Client.SharedOptions;

/// <summary>Which cluster a command asks when its user names none.</summary>
internal static class DefaultClusters
{
    public static ClusterAddress? OrLocalIfUp(this ClusterChoice choice, ParseResult parse) =>
        choice.Resolve(parse) ?? (LocalCluster.State is null ? null : choice.OrLocal(parse));

    /// <summary>For a command without <c>--cluster</c>: the environment's, or else the local one.</summary>
    public static ClusterAddress OfEnvironment()
    {
        var choice = new ClusterChoice();
        var command = new Command("default");
        choice.AddTo(command);
        return choice.OrLocal(command.Parse([]));
    }
}
