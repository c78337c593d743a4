using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;

await using var services = new ServiceCollection()
    .AddSelfJudge(args[0], options => options.Template = args.ElementAtOrDefault(1))
    .BuildServiceProvider();
var agent = services.GetRequiredService<IChatClient>().AsBuilder()
    .UseFunctionInvocation(configure: loop => loop.MaximumIterationsPerRequest = 1).Build();
var response = await agent.GetResponseAsync<Advice>("Can I sail from Cork?", new ChatOptions
{
    Tools = [AIFunctionFactory.Create((Port port) => port == Port.Cork ? "high" : "low", "tide")],
    ToolMode = ChatToolMode.RequireAny, // for the first turn
    Temperature = 0,
});
Console.WriteLine(response.Result);

internal enum Port { Brest, Cork }

internal sealed record Advice(Port From, bool CanSail);
