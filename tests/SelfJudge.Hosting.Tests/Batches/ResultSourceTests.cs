using SelfJudge.Answering;
using SelfJudge.Answering.Answers;
using SelfJudge.Hosting.Tests.Serving;
using SelfJudge.Runs.Folders;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Hosting.Tests.Batches;

/// <summary>What every source of results has to do.</summary>
[Collection(nameof(Alone))]
public sealed partial class ResultSourceTests(ResultSourceTests.Jobs jobs) : IClassFixture<ResultSourceTests.Jobs>
{
    // The first 80 plants have their labels.
    private const int Rows = 90, Given = 80;

    [Theory, InlineData("batch"), InlineData("filled"), InlineData("learned")]
    public async Task Rows_are_read_in_their_order_from_any_index(string job)
    {
        var source = job == "batch" ? new StoredResults(jobs.Silo.Server.Grains, jobs.Batch) : jobs.SourceOf(job);
        await AssertReads(source, Rows);
    }

    [Fact]
    public async Task An_unfinished_batch_gives_its_first_rows() =>
        await AssertReads(new StoredResults(jobs.Silo.Server.Grains, jobs.Batch with { Done = 83 }), 83);

    [Fact]
    public async Task A_learning_batch_gives_no_answer_that_is_ahead_of_its_checkpoints()
    {
        var run = jobs.CopyFilesOf("learned");
        File.Delete(run.Result);
        await AssertReads(jobs.SourceOf("learned", run), Given);
    }

    [Fact]
    public async Task A_fill_gives_its_whole_lines_and_once_it_has_ended_must_have_all()
    {
        var run = jobs.CopyFilesOf("filled");
        var source = jobs.SourceOf("filled", run);
        var filled = Path.Combine(run.Path, "filled.jsonl");
        File.WriteAllBytes(filled, File.ReadAllBytes(filled)[..^20]);
        Assert.Contains("has lost rows", Assert.Throws<UserError>(() => source.Read()).Message);
        File.Delete(run.Result);
        await AssertReads(source, Rows - 1);
    }

    [Fact]
    public async Task A_fill_of_an_earlier_version_needs_no_copy_of_its_sheet()
    {
        var run = jobs.CopyFilesOf("filled");
        File.Delete(Path.Combine(run.Path, "sheet.jsonl"));
        await AssertReads(jobs.SourceOf("filled", run), Rows);
    }

    [Theory, InlineData("filled"), InlineData("learned")]
    public async Task A_program_gets_each_answer_with_its_review(string job)
    {
        var results = await jobs.SourceOf(job).Read().Select(row => row.Result).ToListAsync();
        var answers = jobs.Runs[job].Answers;
        Assert.Equal(results.Select(row => (row.Index, row.Answer, row.Doubt, row.Check, row.Hash)),
            answers.Select(row => (row.Index, row.Answer, row.Doubt, row.Check, row.Hash)));
        Assert.All(answers[Given..], row => Assert.True(row is { Doubt: >= 50, Check: not null, Hash: not null }));
    }

    private static async Task AssertReads(IResultSource source, int done)
    {
        Assert.Equal((done, Rows), (source.Done, source.Total));
        var all = await source.Read().ToListAsync();
        Assert.Equal(Enumerable.Range(0, done), all.Select(row => row.Result.Index));
        var prompts = await source.Prompts().Select(prompt => prompt.ToJson()).ToListAsync();
        Assert.Equal(Rows, prompts.Count);
        Assert.Equal(prompts[..done], all.Select(row => row.Prompt.ToJson()));
        foreach (var from in new[] { 1, Given, Given + 5, Rows, Rows + 1 })
            Assert.Equal(all.Skip(from).Select(TextOf), await source.Read(from).Select(TextOf).ToListAsync());
        var file = await AnswerFile.Of(null, AnswerForm.Full, source.Prompts());
        Assert.Equal(all.Select(row => row.Result.ToJson()), await source.Lines(file).ToListAsync());

        static string TextOf((BatchPrompt Prompt, PromptResult Result) row) =>
            row.Prompt.ToJson() + row.Result.ToJson();
    }

    /// <summary>A job of each kind. The runs' answers were read while they were under way.</summary>
    public sealed class Jobs : IAsyncLifetime
    {
        private readonly TemporaryFolder _folder = new();

        internal ServingSilo Silo { get; } = new();

        internal BatchStatus Batch { get; private set; } = null!;

        internal Dictionary<string, (RunHandle Handle, List<BatchAnswer> Answers)> Runs { get; } = [];

        public async ValueTask InitializeAsync()
        {
            var sheet = _folder.In("plants.csv");
            var plants = Path.Combine(TestData.RepositoryRoot(), "samples", "plants", "plants.csv");
            File.WriteAllLines(sheet, File.ReadLines(plants).Take(1 + Rows));
            await using var client = await SelfJudgeClient.StartAsync();
            var filled = await client.AlignAsync(new()
            {
                Model = TestData.Path("llama"),
                Data = [sheet],
                Fill = "label",
                Output = _folder.In("filled"),
                Settings = ["stages.0.steps=1", "stages.1.steps=1", "sampling.max_new_tokens=6"],
            });
            Runs["filled"] = (filled, await filled.ReadAnswersAsync().ToListAsync());
            var learned = await client.LearnAsync(filled, new() { Prompts = sheet, Output = _folder.In("learned") });
            Runs["learned"] = (learned, await learned.ReadAnswersAsync().ToListAsync());
            await Silo.InitializeAsync();
            Batch = await Silo.Server.Grains.Ended(await Silo.Server.Grains.Submit(Rows));
        }

        public async ValueTask DisposeAsync()
        {
            await Silo.DisposeAsync();
            _folder.Dispose();
        }

        internal IResultSource SourceOf(string run, RunFolder? copy = null) =>
            IResultSource.Of(copy ?? new(Runs[run].Handle.Folder), Runs[run].Handle.Recipe)!;

        internal RunFolder CopyFilesOf(string run)
        {
            var copy = Directory.CreateDirectory(_folder.In(Path.GetRandomFileName())).FullName;
            foreach (var file in Directory.GetFiles(Runs[run].Handle.Folder))
                File.Copy(file, Path.Combine(copy, Path.GetFileName(file)));
            return new(copy);
        }
    }
}
