using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;

await using var services = new ServiceCollection()
    .AddSelfJudge(args[0], options => options.Samples = 4)
    .BuildServiceProvider();
var chat = services.GetRequiredService<IChatClient>();
Console.WriteLine(await chat.GetResponseAsync("What is a tide?", new() { MaxOutputTokens = 60 }));
