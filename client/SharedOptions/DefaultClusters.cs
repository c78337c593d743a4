using System.CommandLine;
using SelfJudge.Hosting;
using SelfJudge.Hosting.Sessions;

namespace SelfJudge.Client.SharedOptions;

/// <summary>Which cluster a command asks when its user names none.</summary>
internal static class DefaultClusters
{
    public static ClusterAddress? OrLocalIfUp(this ClusterChoice choice, ParseResult parse) =>
        choice.Resolve(parse) ?? (LocalCluster.State is null ? null : choice.OrLocal(parse));
}
