using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Logging;

namespace SelfJudge.Hosting.Tests;

public sealed class ListeningTests
{
    [Fact]
    public void Nobody_who_asks_for_a_free_port_gets_one_that_is_reserved()
    {
        using var reserved = new ReservedPorts(IPAddress.Loopback, 100);
        for (var i = 0; i < 2000; i++)
        {
            using var other = new TcpListener(IPAddress.Loopback, 0);
            other.Start();
            Assert.DoesNotContain(((IPEndPoint)other.LocalEndpoint).Port, reserved.Numbers);
        }
    }

    [Theory]
    [InlineData("[fd00::5]:8080", HttpStatusCode.OK)]
    [InlineData("[fd00::6]:8080", HttpStatusCode.BadRequest)]
    public async Task Pages_answer_to_the_silos_own_IPv6_address(string host, HttpStatusCode status)
    {
        var (builder, options) = (WebApplication.CreateSlimBuilder(), new ServerOptions { Advertise = IPAddress.Parse("fd00::5") });
        builder.Logging.ClearProviders();
        PageAccess.Configure(builder, options);
        await using var app = builder.Build();
        PageAccess.Use(app, options);
        app.MapGet("/", () => "");
        await app.StartAsync();
        using var http = new HttpClient { DefaultRequestHeaders = { Host = host } };
        Assert.Equal(status, (await http.GetAsync(app.Urls.Single())).StatusCode);
    }
}
