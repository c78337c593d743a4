using System.Net;
using SelfJudge.Abstractions;
using SelfJudge.Hosting.Access;
using SelfJudge.Hosting.Clustering;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Folders;

namespace SelfJudge.Hosting;

/// <summary>How a silo process is set up.</summary>
public sealed record ServerOptions
{
    /// <summary>The cluster's id. Clusters with different ids are independent, even if they share a <see cref="Store"/>.</summary>
    public string ClusterId { get; init; } = SelfJudgeCluster.DefaultId;

    /// <summary>The model host of this silo; null for a silo that coordinates only.</summary>
    public ModelHostOptions? ModelHost { get; init; } = new();

    /// <summary>The store for the cluster's membership and state; null if the first silo keeps the membership.</summary>
    public ClusterStore? Store { get; init; }

    /// <summary>SQLite file for grain storage where there is no <see cref="Store"/>; null keeps grain state in memory.</summary>
    public string? Storage { get; init; }

    /// <summary>The address on which the silo listens for silos and clients; 0.0.0.0 means all of the machine's. An address that other
    /// machines can reach requires <see cref="ClusterCertificates"/>.</summary>
    public IPAddress Listen { get; init; } = IPAddress.Loopback;

    /// <summary>The address that the silo advertises to other silos and clients; null uses <see cref="Listen"/>.</summary>
    public IPAddress? Advertise { get; init; }

    /// <summary>The silo-to-silo port. For this and the next two ports, 0 picks a free one.</summary>
    public int SiloPort { get; init; }
    public int GatewayPort { get; init; }

    /// <summary>The port for dashboard, health and metrics: on the listen address with <see cref="Tokens"/>, else on loopback.</summary>
    public int HttpPort { get; init; }

    /// <summary>The silo whose cluster to join where there is no <see cref="Store"/>; null starts one.</summary>
    public IPEndPoint? Primary { get; init; }

    /// <summary>The credentials that authenticate clients and other silos; null uses this user's secret on this machine.</summary>
    public Credentials? Credentials { get; init; }

    /// <summary>The HTTP access tokens; null gives everyone on this machine the role <c>look</c>.</summary>
    public AccessTokens? Tokens { get; init; }

    /// <summary>The folders to which callers' paths are restricted; null allows any path.</summary>
    public CallersRoots? Roots { get; init; }

    /// <summary>Models that answer at <see cref="HttpPort"/> in OpenAI's protocol; null serves none.</summary>
    public ServeOptions? Serve { get; init; }

    /// <summary>The graders that callers may name. Callers cannot bring others.</summary>
    public IReadOnlyList<GraderRecipe> Graders { get; init; } = [];

    /// <summary>Whether the silo lives only for one console command, so that its pages cannot resume runs.</summary>
    public bool IsEmbedded { get; init; }

    /// <summary>Whether it belongs to the cluster of <c>cluster up</c>.</summary>
    internal bool IsSupervised { get; init; }

    /// <summary>Whether the process is only this silo, and ends with it.</summary>
    internal bool OwnsProcess { get; init; }

    /// <summary>Whether to log to the console.</summary>
    public bool LogToConsole { get; init; } = true;
}
