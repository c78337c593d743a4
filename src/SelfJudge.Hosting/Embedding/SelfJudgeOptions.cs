using System.Net;
using SelfJudge.Abstractions;
using SelfJudge.Answering.Models;
using SelfJudge.Hosting.Clustering;
using SelfJudge.Modeling.Hosting;

namespace SelfJudge.Hosting;

/// <summary>How and where a program's model answers. Without <see cref="Gateway"/> or <see cref="Store"/>, it runs in the
/// program.</summary>
public sealed class SelfJudgeOptions
{
    /// <summary>The size of the tournament behind each answer. With 1 there is none, and answers stream token by token.</summary>
    /// <remarks>If it is not set, a model that can rewrite a faulty answer does so.</remarks>
    public int Samples
    {
        get => NamedSamples ?? 1;
        set => NamedSamples = value;
    }

    internal int? NamedSamples { get; private set; }

    /// <summary>Whether a task's row gets the text that a person has written or confirmed for its record.</summary>
    public bool Recall { get; set; } = true;

    /// <summary>A PEFT adapter folder to load on top of the model.</summary>
    public string? Adapter { get; set; }

    /// <summary>Scales the adapter in answers: 0 is the base model, and 1 or null the model as trained.</summary>
    public double? Strength { get; set; }

    /// <summary>The name or file of a dialogue template; null is the model's own.</summary>
    public string? Template { get; set; }

    /// <summary>Whether the model thinks before it answers; null leaves that to its run or template.</summary>
    public bool? Thinking { get; set; }

    /// <summary>The name or file of a judge template; null is the run's own, or hh-helpful for a model folder.</summary>
    public string? JudgeTemplate { get; set; }

    /// <summary>The form of its judge, and the settings of a probe.</summary>
    public JudgeChoice Judge { get; set; } = new();

    /// <summary>The device and the type of weights, where the model runs in the program.</summary>
    public ModelHostOptions ModelHost { get; set; } = new();

    /// <summary>The gateway of a silo whose cluster is to run the model.</summary>
    public IPEndPoint? Gateway { get; set; }

    /// <summary>The Redis or PostgreSQL of a cluster that is to run the model.</summary>
    public ClusterStore? Store { get; set; }

    /// <summary>The id of the cluster in <see cref="Store"/>.</summary>
    public string ClusterId { get; set; } = SelfJudgeCluster.DefaultId;

    /// <summary>The credentials for connecting to the cluster; null uses this user's secret on this machine.</summary>
    public Credentials? Credentials { get; set; }
}
