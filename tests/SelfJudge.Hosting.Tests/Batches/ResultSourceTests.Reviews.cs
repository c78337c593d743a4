using SelfJudge.Answering.Answers;
using SelfJudge.Answering.Models;
using SelfJudge.Hosting.Tests.Serving;
using SelfJudge.Runs.Reviews;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Hosting.Tests.Batches;

public sealed partial class ResultSourceTests
{
    [SlowFact]
    public async Task A_reviewers_text_is_taught_by_a_batch_and_comes_back_from_later_runs_and_when_served()
    {
        const string Mine = "A tall rose.";
        using var folder = new TemporaryFolder();
        var first = jobs.Runs["filled"].Handle;
        var book = new ReviewBook(new FolderReviewStore(new(first.Folder), TimeProvider.System));
        var row = (await book.Page(0))[0].Row;
        await book.Save(0, new(row.Key, 1, Mine, ""));
        await new ReviewedSheet(jobs.SourceOf("filled"), book).Write(folder.In("edited.csv"));

        await using var client = await SelfJudgeClient.StartAsync();
        var second = await Learn(first, folder.In("edited.csv"), "second");
        var third = await Learn(second, first.Recipe.Data.Pairs!, "third");

        await using var silo = new ServingSilo
        {
            Options = ServingSilo.Usual with
            {
                Serve = new([new("shop", third.Folder), new("bare", third.Folder) { Recall = false }]),
            },
        };
        await silo.InitializeAsync();
        Assert.Equal((Mine, true), await Ask("shop", row.Input));
        Assert.False((await Ask("shop", $"{row.Input}s")).ByPerson);
        Assert.False((await Ask("shop@1", row.Input)).ByPerson);
        Assert.False((await Ask("bare", row.Input)).ByPerson);
        using var sheet = new PromptFile(first.Recipe.Data.Pairs!, "", null) { Taught = first.Recipe.Task };
        var model = NamedModel.Resolve(third.Folder, null, null);
        Assert.Single(sheet.Read(model.ByDoubt()), prompt => prompt.Given == Mine);
        Assert.DoesNotContain(sheet.Read(model), prompt => prompt.Given == Mine);

        async Task<RunHandle> Learn(RunHandle earlier, string file, string name)
        {
            var run = await client.LearnAsync(earlier, new() { Prompts = file, Output = folder.In(name) });
            var answers = await run.ReadAnswersAsync().ToListAsync();
            var kept = Assert.Single(answers, answer => answer.IsByPerson);
            Assert.Equal((row.Input, Mine), (kept.Prompt, kept.Answer));
            Assert.Equal(Rows - Given - 1, answers.Count(answer => answer.Doubt is not null));
            await run.WaitAsync();
            return run;
        }

        async Task<(string Text, bool ByPerson)> Ask(string name, string content)
        {
            var request = new { model = name, max_tokens = 6, messages = new[] { new { role = "user", content } } };
            var choice = (await silo.Post("chat/completions", request)).At("choices.0");
            return (choice.Text("message.content"), choice.TryGetProperty("by_person", out _));
        }
    }
}
