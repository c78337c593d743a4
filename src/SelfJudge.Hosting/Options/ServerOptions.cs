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
    /// <summary>Clusters of different ids know nothing of each other, though they have one <see cref="Store"/>.</summary>
    public string ClusterId { get; init; } = SelfJudgeCluster.DefaultId;

    /// <summary>The model host of this silo; null for a silo that coordinates only.</summary>
    public ModelHostOptions? ModelHost { get; init; } = new();

    /// <summary>What keeps the cluster's membership and state; null where its first silo keeps the membership.</summary>
    public ClusterStore? Store { get; init; }

    /// <summary>SQLite file for grain storage where there is no <see cref="Store"/>; null keeps grain state in memory.</summary>
    public string? Storage { get; init; }

    /// <summary>Where other silos and clients reach this one; 0.0.0.0 is every address of the machine. Any that other machines reach takes
    /// <see cref="ClusterCertificates"/>.</summary>
    public IPAddress Listen { get; init; } = IPAddress.Loopback;

    /// <summary>The address that it tells them; null where that is <see cref="Listen"/>.</summary>
    public IPAddress? Advertise { get; init; }

    /// <summary>Silo-to-silo port; 0 takes a free one. So with the two below.</summary>
    public int SiloPort { get; init; }
    public int GatewayPort { get; init; }

    /// <summary>Dashboard, health and metrics: where the silo listens if there are <see cref="Tokens"/>, and else on loopback.</summary>
    public int HttpPort { get; init; }

    /// <summary>The silo whose cluster to join where there is no <see cref="Store"/>; null starts one.</summary>
    public IPEndPoint? Primary { get; init; }

    /// <summary>What shows that a client or another silo belongs here; null is the secret that this user has on this machine.</summary>
    public Credentials? Credentials { get; init; }

    /// <summary>Who may do what over HTTP; null where everybody on the machine may look.</summary>
    public AccessTokens? Tokens { get; init; }

    /// <summary>Where what callers name may lie; null where that is anywhere.</summary>
    public CallersRoots? Roots { get; init; }

    /// <summary>Models that answer at <see cref="HttpPort"/> in OpenAI's protocol; null serves none.</summary>
    public ServeOptions? Serve { get; init; }

    /// <summary>The graders that callers may name. Callers cannot bring others.</summary>
    public IReadOnlyList<GraderRecipe> Graders { get; init; } = [];

    /// <summary>Whether it ends with one command of a console, so that its pages cannot resume runs.</summary>
    public bool IsEmbedded { get; init; }

    /// <summary>Whether it belongs to the cluster of <c>cluster up</c>.</summary>
    internal bool IsSupervised { get; init; }

    /// <summary>Whether to log to the console.</summary>
    public bool LogToConsole { get; init; } = true;
}
