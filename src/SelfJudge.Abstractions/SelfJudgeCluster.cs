using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Orleans.Serialization;

namespace SelfJudge.Abstractions;

/// <summary>What silos and the clients of their cluster have to agree on.</summary>
public static class SelfJudgeCluster
{
    /// <summary>Cluster id and service id of silos that are given no others.</summary>
    public const string DefaultId = "selfjudge";

    /// <summary>The key in a call's <see cref="RequestContext"/> by which model hosts tell callers apart, to share their time.</summary>
    public const string CallerKey = "sj.caller";

    /// <summary>This program's version. Silos and consoles of one cluster have the same.</summary>
    public static string Version { get; } = typeof(SelfJudgeCluster).Assembly.GetName().Version!.ToString(3);

    /// <summary>
    /// Lets our exceptions travel between processes as what they are. Silos have it; a client of the cluster needs it too. One whose
    /// type the client does not have keeps its message. A grain that falls silent is reported too (<see cref="LongCalls"/>).
    /// </summary>
    public static IServiceCollection AddSelfJudgeExceptions(this IServiceCollection services)
    {
        services.TryAddSingleton(new LongCallOptions());
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IOutgoingGrainCallFilter, LongCalls>());
        return services.Configure<ExceptionSerializationOptions>(o => o.SupportedNamespacePrefixes.Add(nameof(SelfJudge)));
    }
}
