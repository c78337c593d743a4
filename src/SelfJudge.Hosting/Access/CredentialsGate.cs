using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Orleans.Configuration;
using Orleans.Connections.Security;
using SelfJudge.Abstractions;

namespace SelfJudge.Hosting.Access;

/// <summary>Lets nobody speak to a silo, client or other silo, who does not have the cluster's credentials.</summary>
internal sealed partial class CredentialsGate(ILogger<CredentialsGate> logger)
{
    public static void Configure(ISiloBuilder silo, Credentials credentials, string clusterId)
    {
        silo.Services.AddSingleton<CredentialsGate>();
        silo.Services.AddOptions<SiloConnectionOptions>().Configure<CredentialsGate>((connections, gate) =>
        {
            void Refused(EndPoint? caller) => gate.LogRefused(caller, credentials.Called, SelfJudgeCluster.Version);
            void Demand(IConnectionBuilder builder, bool ofSilos) =>
                PendingConnections.Bound(builder, () => credentials.Demand(builder, ofSilos, Refused));
            connections.ConfigureSiloOutboundConnection(credentials.Show);
            connections.ConfigureSiloInboundConnection(builder => Demand(builder, ofSilos: true));
            connections.ConfigureGatewayInboundConnection(builder =>
            {
                Demand(builder, ofSilos: false);
                ClusterIdQuery.Answer(builder, clusterId);
                builder.Use(next => connection =>
                {
                    if (connection.Features.Get<ITlsConnectionFeature>()?.RemoteCertificate is { } certificate)
                        gate.LogAdmitted(certificate.Subject, connection.RemoteEndPoint);
                    return next(connection);
                });
            });
        });
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "{Client} connects from {Address}")]
    private partial void LogAdmitted(string client, EndPoint? address);

    [LoggerMessage(Level = LogLevel.Warning, Message = "refused {Caller}, who does not have {Credentials} (this silo has version "
        + "{Version}; consoles of the first release of 0.1.0 are refused too)")]
    private partial void LogRefused(EndPoint? caller, string credentials, string version);
}
