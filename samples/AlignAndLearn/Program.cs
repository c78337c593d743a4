using SelfJudge.Hosting;

// Arguments: MODEL PAIRS PROMPTS FOLDER, and any recipe settings.
var progress = new Progress<RunUpdate>(Console.Error.WriteLine);
await using var client = await SelfJudgeClient.StartAsync();
var run = await client.AlignAsync(new()
{
    Model = args[0],
    Data = [args[1]],
    Time = TimeSpan.FromMinutes(15),
    Output = Path.Combine(args[3], "aligned"),
    Settings = args[4..],
}, progress);
await run.WaitAsync();

var options = new LearnOptions { Prompts = args[2], Output = Path.Combine(args[3], "batch") };
var batch = await client.LearnAsync(run, options, progress);
await foreach (var row in batch.ReadAnswersAsync())
    Console.WriteLine($"{row.Prompt}\n  {row.Answer}");
