using System.Net;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Hosting.Tests.Serving;

public sealed class StrengthTests
{
    private const string Question = "where does the dog live ?";

    [Fact]
    public async Task One_host_answers_at_each_strength_and_judges_the_same_at_all()
    {
        var adapter = TestData.Path("adapter");
        ServedModel At(double strength) => ServingSilo.Llama with { Name = $"at{strength}", Adapter = adapter, Strength = strength };
        await using var silo = new ServingSilo
        {
            Options = ServingSilo.Usual with { Serve = new([ServingSilo.Llama, At(0), At(1), At(4)]) },
        };
        await silo.InitializeAsync();
        var messages = new[] { new { role = "user", content = Question } };
        string[] responses = ["at home", "in the sea"];
        async Task<string> Answer(string model) =>
            (await silo.Post("chat/completions", new { model, messages, seed = 2, max_tokens = 20 })).Text("choices.0.message.content");
        async Task<double> Verdict(string model) =>
            (await silo.Post("judge", new { model, prompt = Question, responses })).At("probability").GetDouble();

        Assert.NotEqual(await Answer("at1"), await Answer("at4"));
        Assert.Equal(await Answer("llama"), await Answer("at0"));
        var trained = await Verdict("at1");
        Assert.Equal((trained, trained), (await Verdict("at0"), await Verdict("at4")));
        Assert.NotEqual(trained, await Verdict("llama"));

        await using var services = new ServiceCollection().AddSelfJudge(ServingSilo.Llama.Model, options =>
        {
            (options.Template, options.Adapter, options.Strength) = ("plain", adapter, 4);
            options.Gateway = new IPEndPoint(IPAddress.Loopback, silo.Server.Options.GatewayPort);
        }).BuildServiceProvider();
        var chat = services.GetRequiredService<IChatClient>();
        Assert.Equal(await Answer("at4"), (await chat.GetResponseAsync(Question, new() { Seed = 2, MaxOutputTokens = 20 })).Text);
    }
}
