using System.Diagnostics;
using System.Net;
using System.Net.Sockets;

namespace SelfJudge.Bench.Measures;

/// <summary>llama.cpp's server on a free port of this machine, with keys and values in float32.</summary>
internal sealed class LlamaServer(Process process, HttpClient http) : IDisposable
{
    private const int TokensOfSlot = 256;

    public HttpClient Http => http;

    /// <exception cref="InvalidOperationException">It ended before it answered.</exception>
    public static async Task<LlamaServer> Start(string program, string gguf, int threads, int slots)
    {
        var port = FreePort();
        var process = Process.Start(program, ["--model", gguf, "--host", "127.0.0.1", "--port", $"{port}", "--threads", $"{threads}",
            "--parallel", $"{slots}", "--ctx-size", $"{slots * TokensOfSlot}", "--cache-type-k", "f32", "--cache-type-v", "f32", "--jinja",
            "--log-disable"]);
        var server = new LlamaServer(process, new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{port}") });
        while (!await server.IsHealthy())
        {
            if (process.HasExited)
                throw new InvalidOperationException($"{program} ended with exit code {process.ExitCode}");
            await Task.Delay(200);
        }
        return server;
    }

    public void Dispose()
    {
        http.Dispose();
        process.Kill();
        process.Dispose();
    }

    private static int FreePort()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        return ((IPEndPoint)listener.LocalEndpoint).Port;
    }

    private async Task<bool> IsHealthy()
    {
        try
        {
            using var response = await http.GetAsync(new Uri("health", UriKind.Relative));
            return response.IsSuccessStatusCode;
        }
        catch (HttpRequestException)
        {
            return false;
        }
    }
}
