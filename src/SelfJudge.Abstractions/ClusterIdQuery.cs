using System.Buffers;
using System.Net;
using System.Text;
using Microsoft.AspNetCore.Connections;

namespace SelfJudge.Abstractions;

/// <summary>Asks a gateway for its version and its cluster's id. An Orleans client needs the id before it connects.</summary>
public static class ClusterIdQuery
{
    // Orleans begins a connection with the length of its preamble, which is never this.
    private static readonly byte[] Question = [0xff, 0xff, 0xff, 0xff];

    /// <summary>Returns null if the silo is too old to support the query. Throws the same exceptions as
    /// <see cref="Credentials.Try(IPEndPoint, CancellationToken)"/>.</summary>
    public static async Task<(string Id, string Version)?> Ask(IPEndPoint gateway, Credentials credentials,
        CancellationToken cancellation)
    {
        string? id = null, version = null;
        await credentials.Try(gateway, async connection =>
        {
            using var reader = new StreamReader(connection, leaveOpen: true);
            try
            {
                await connection.WriteAsync(Question, cancellation);
                id = await reader.ReadLineAsync(cancellation);
                version = await reader.ReadLineAsync(cancellation);
            }
            catch (IOException)
            {
                // It hung up.
            }
        }, cancellation);
        return id is null || version is null ? null : (id, version);
    }

    /// <summary>Makes a gateway answer the query. Other connections pass through unchanged.</summary>
    public static void Answer(IConnectionBuilder connections, string clusterId) => connections.Use(next => async connection =>
    {
        var input = connection.Transport.Input;
        var begun = (await input.ReadAtLeastAsync(Question.Length)).Buffer;
        var isAsked = new SequenceReader<byte>(begun).IsNext(Question);
        input.AdvanceTo(isAsked ? begun.End : begun.Start);
        if (!isAsked)
        {
            await next(connection);
            return;
        }
        await connection.Transport.Output.WriteAsync(Encoding.UTF8.GetBytes($"{clusterId}\n{SelfJudgeCluster.Version}\n"));
        // To close first could drop the answer.
        await input.CopyToAsync(Stream.Null);
    });
}
