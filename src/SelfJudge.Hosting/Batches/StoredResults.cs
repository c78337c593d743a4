using SelfJudge.Answering.Answers;
using SelfJudge.Preferences.Tasks;

namespace SelfJudge.Hosting;

/// <summary>The results that a cluster's batch had at some status. Those of OpenAI's protocol are only lines.</summary>
internal sealed class StoredResults(IGrainFactory grains, BatchStatus batch) : IResultSource
{
    public int Done => batch.Done;

    public int Total => batch.Total;

    public async ValueTask<TaskCard?> FindCard() =>
        batch.Endpoint is null ? (await grains.PlanOf(batch)).Models[0].Model.Card : null;

    public IAsyncEnumerable<BatchPrompt> Prompts() => batch.Endpoint is null
        ? grains.ReadLines(batch.Input.Id).Select(BatchPrompt.FromJson) : AsyncEnumerable.Empty<BatchPrompt>();

    public IAsyncEnumerable<(BatchPrompt Prompt, PromptResult Result)> Read(int from = 0) =>
        Prompts().Skip(from).Zip(Stored(from).Select(PromptResult.FromJson));

    public IAsyncEnumerable<string> Lines(AnswerFile file) =>
        file.Form == AnswerForm.Full ? Stored(0) : Read().Select(row => file.LineOf(row.Prompt, row.Result));

    private IAsyncEnumerable<string> Stored(int from) => grains.ResultsOf(batch, from).Select(row => row.Lines[0]);
}
