using System.Collections.Concurrent;
using System.Globalization;
using SelfJudge.Abstractions;
using SelfJudge.Answering;
using SelfJudge.Hosting;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Client.Tests.Align;

[Collection(nameof(Alone))]
public sealed class SelfJudgeClientTests : IDisposable, IProgress<RunUpdate>
{
    private readonly TemporaryFolder _folder = new();
    private readonly ConcurrentQueue<RunUpdate> _updates = [];

    private AlignOptions Graded => new()
    {
        Model = TestData.Path("llama"),
        Prompts = _folder.In("p.txt"),
        Graders = ["regex:[a-m]$"],
        Kl = 2.5,
        Output = _folder.In("run"),
        Settings = ["stages.0.steps=20", "sampling.max_new_tokens=6", "model.dialogue_template=plain"],
    };

    public SelfJudgeClientTests() =>
        File.WriteAllLines(_folder.In("p.txt"), Enumerable.Range(0, 20).Select(n => $"Tell story {n}"));

    public void Dispose() => _folder.Dispose();

    void IProgress<RunUpdate>.Report(RunUpdate value) => _updates.Enqueue(value);

    [SlowFact]
    public async Task A_program_gets_the_consoles_weights_and_a_batchs_answers_in_silence()
    {
        string[] command = ["align", "--model", Graded.Model, "--prompts", Graded.Prompts!, "--kl", "2.5",
            "--grader", Graded.Graders[0], "--out", _folder.In("typed"),
            .. Graded.Settings.SelectMany(key => new[] { "--set", key })];
        using (var typed = new Printed())
            Assert.True(await Commands.Root().Parse(command).InvokeAsync() == 0, typed.Errors);

        CultureInfo.CurrentCulture = new("") { NumberFormat = { NumberDecimalSeparator = "," } };
        using var printed = new Printed();
        await using var client = await SelfJudgeClient.StartAsync();
        var stopped = await client.AlignAsync(Graded, this);
        await stopped.CancelAsync();
        await Assert.ThrowsAsync<OperationCanceledException>(() => stopped.WaitAsync());
        var run = await client.ResumeAsync(stopped.Folder, this);
        // At the run's own temperature, all samples please the grader by now.
        var hotter = new LearnOptions
        {
            Prompts = Graded.Prompts!,
            Output = _folder.In("b"),
            Sampling = new() { Temperature = 2 },
        };
        var batch = await client.LearnAsync(run, hotter, this);
        var answers = await batch.ReadAnswersAsync().ToListAsync();

        Assert.Equal((0, ""), (printed.Lines.Count, printed.Errors));
        Assert.Equal(Weights("typed"), Weights("run"));
        Assert.NotEqual(Weights("run"), Weights("b"));
        Assert.Equal(File.ReadAllLines(Graded.Prompts!), answers.Select(answer => answer.Prompt));
        Assert.Contains(_updates, update => update.Message == "data: 20 rows read, 20 kept");
        Assert.Equal(2, _updates.Count(update => update.Status?.State == RunState.Completed));
    }

    [Fact]
    public async Task A_wrong_option_or_a_cancelled_token_starts_nothing()
    {
        await using var client = await SelfJudgeClient.StartAsync();
        var refused = await Assert.ThrowsAsync<UserError>(() => client.AlignAsync(Graded with { Settings = ["seed"] }));
        Assert.Equal("--set seed: write it as key=value", refused.Message);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => client.AlignAsync(Graded, null, new(true)));
        await Assert.ThrowsAsync<UserError>(() => SelfJudgeClient.ConnectAsync("nowhere"));
        Assert.False(Directory.Exists(Graded.Output));
    }

    private byte[] Weights(string run) => File.ReadAllBytes(_folder.In($"{run}/adapter/adapter_model.safetensors"));
}
