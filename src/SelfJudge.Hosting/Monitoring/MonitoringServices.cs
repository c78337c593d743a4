using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace SelfJudge.Hosting;

internal static class MonitoringServices
{
    /// <summary>Has the silo record what it does, and show the cluster to whoever asks.</summary>
    public static void AddMonitoring(this ISiloBuilder silo)
    {
        silo.Services.AddSingleton<GrainMeters>().AddSingleton<SiloRecorder>().AddSingleton<ClusterMonitor>()
            .AddSingleton<IConfigureGrainContextProvider>(s => s.GetRequiredService<GrainMeters>())
            .AddSingleton<IIncomingGrainCallFilter>(s => s.GetRequiredService<GrainMeters>())
            .AddSingleton<SiloLog>().AddSingleton<ILoggerProvider>(s => s.GetRequiredService<SiloLog>())
            .AddHostedService(s => s.GetRequiredService<SiloRecorder>());
        silo.AddGrainService<SiloReporter>();
    }
}
