using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Orleans.Serialization;

namespace SelfJudge.Abstractions;

/// <summary>The settings that the silos and clients of a cluster must share.</summary>
public static class SelfJudgeCluster
{
    /// <summary>The default cluster id and service id.</summary>
    public const string DefaultId = "selfjudge";

    /// <summary>The key in a call's <see cref="RequestContext"/> by which model hosts tell callers apart, to share their time.</summary>
    public const string CallerKey = "sj.caller";

    /// <summary>This program's version. All silos and consoles of a cluster must have the same one.</summary>
    public static string Version { get; } = typeof(SelfJudgeCluster).Assembly.GetName().Version!.ToString(3);

    /// <summary>
    /// Makes our exceptions keep their types across processes. Silos already call this; clients must call it too. An exception whose type
    /// the client lacks keeps its message. Also detects grains that stop responding (<see cref="LongCalls"/>).
    /// </summary>
    public static IServiceCollection AddSelfJudgeExceptions(this IServiceCollection services)
    {
        services.TryAddSingleton(new LongCallOptions());
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IOutgoingGrainCallFilter, LongCalls>());
        // Orleans limits the placing of a grain with Polly, whose timeout it could not send to the caller.
        return services.Configure<ExceptionSerializationOptions>(
            options => options.SupportedNamespacePrefixes.UnionWith([nameof(SelfJudge), "Polly"]));
    }
}
