using SelfJudge.Answering.Answers;
using SelfJudge.Answering.Replies;

namespace SelfJudge.Hosting;

/// <summary>Answers the prompts of a batch exactly as <c>submit</c> does in a console.</summary>
internal sealed class PromptWork : IBatchWork
{
    private readonly string _batch;
    private readonly Answerer _answerer;
    private readonly ModelClient _client;

    public PromptWork(string batch, BatchPlan plan, IGrainFactory grains)
    {
        var (_, model, samples) = plan.Models.Single();
        _batch = batch;
        _answerer = new Answerer(model, model.Sampling, samples, plan.Seed, model.Prior);
        _client = _answerer.Client(grains);
    }

    /// <summary>The key of the grain that plays a prompt of a batch.</summary>
    public static string KeyOf(string batch, int index) => $"{batch}/{index}";

    public string? Retrying => _client.Retrying;

    public Task Open() => _client.Open();

    public async Task<StoredLines> Answer(int index, string line, CancellationToken cancellation)
    {
        var prompt = BatchPrompt.FromJson(line);
        if (!prompt.IsAsked)
            return new()
            {
                Lines = [PromptResult.Unanswered(_answerer.Job, index, prompt).ToJson()],
                HasFailed = prompt.Error is not null,
            };
        var outcome = await _answerer.Play(_client, KeyOf(_batch, index), index, prompt.ToTurns(), cancellation);
        var result = PromptResult.Of(_answerer.Job, prompt, outcome).Reviewed(_client.Model.Card);
        return new StoredLines { Lines = [result.ToJson()], Timeline = outcome.Timeline };
    }

    public void Dispose() => _client.Dispose();
}
