using System.IO.Hashing;
using System.Text;
using System.Text.Json;
using SelfJudge.Abstractions;
using SelfJudge.Answering.Models;
using SelfJudge.Answering.Replies;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Randomness;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Answering.Answers;

/// <summary>A model and how it is to answer: so many samples of a prompt, and their tournament.</summary>
internal sealed class Answerer(SubmittedModel model, SamplingOptions sampling, int samples, ulong seed, MatchPrior prior)
{
    /// <summary>The hash of all that decides an answer: the model as it is in its folder, templates, sampling, seed and prior.</summary>
    public string Job { get; } = HashOf(JsonSerializer.Serialize(new
    {
        Models = model.Chain.Select(model.InJob),
        JudgeTemplates = model.JudgeTemplates.Select(ContentOf),
        sampling = Hashed(sampling),
        samples,
        seed,
    }) + Hashed(prior, model) + model.GradersText + Newer(model) + (sampling.GreedyFirst ? "greedy first" : ""));

    /// <summary>The same, with the job's hash as version 0.4.0 made it.</summary>
    public Answerer Earlier => field ??= new(model with { HasEarlierJob = true }, sampling, samples, seed, prior);

    /// <summary>The job as the first release named it. Null with a prior or graders, which that release did not have.</summary>
    /// <param name="template">A dialogue template in place of the model's.</param>
    public string? FirstReleaseJob(string? template = null) => prior.IsUsed || model.Graders is not null || Newer(model) != "" ? null
        : HashOf(JsonSerializer.Serialize(new
        {
            model.Name,
            JudgeTemplates = model.JudgeTemplates.Select(ContentOf),
            DialogueTemplate = template ?? model.Chain[^1].DialogueTemplate,
            sampling = Hashed(sampling),
            samples,
            seed,
        }));

    public static string HashOf(string text) => Convert.ToHexStringLower(XxHash64.Hash(Encoding.UTF8.GetBytes(text)));

    /// <summary>A file with a judge template is what stands in it: changed, it makes other results.</summary>
    public static string ContentOf(string judgeTemplate) =>
        JudgeTemplate.IsFile(judgeTemplate) ? File.ReadAllText(judgeTemplate) : judgeTemplate;

    /// <summary>The places of the prompts that are too long, and lose their beginning.</summary>
    public IReadOnlyList<int> CutPrompts(IEnumerable<IReadOnlyList<Turn>> prompts) => model.CutPrompts(prompts, sampling.MaxNewTokens);

    /// <summary>A client for the model with this prior, not opened yet.</summary>
    public ModelClient Client(IGrainFactory grains) =>
        new(grains, (samples > 1 ? new JudgeChoice().WithReader(model) : model with { Probe = null }) with { Prior = prior });

    /// <summary>The samples that <c>Play</c> would draw, unjudged.</summary>
    public Task<SampleResponse> Sample(ModelClient client, int index, IReadOnlyList<Turn> prompt, CancellationToken cancellation) =>
        client.Sample(prompt, samples, SeedOf(index), sampling, cancellation);

    /// <summary>Has a prompt sampled and its bracket played.</summary>
    public Task<PromptOutcome> Play(ModelClient client, int index, IReadOnlyList<Turn> prompt, CancellationToken cancellation)
    {
        // Two submissions of one job may be under way with different prompts.
        var key = $"submit/{Job}/{index}/{HashOf(JsonSerializer.Serialize(PromptTurn.Of(prompt)) + prompt[^1].Row)}";
        return Play(client, key, index, prompt, cancellation);
    }

    /// <summary>The same by the prompt grain of a given key.</summary>
    public Task<PromptOutcome> Play(ModelClient client, string key, int index, IReadOnlyList<Turn> prompt,
        CancellationToken cancellation) => client.Best(key, index, prompt, samples, SeedOf(index), sampling, cancellation);

    private ulong SeedOf(int index) => Seeds.Derive(Seeds.Derive(seed, "submit"), index);

    // Unfinished files hold the hash, so these names and their order must stay. Add a new option only where it differs from its default.
    private static Dictionary<string, object> Hashed(SamplingOptions sampling) => new()
    {
        ["Temperature"] = sampling.Temperature,
        ["TopP"] = sampling.TopP,
        ["TopK"] = sampling.TopK,
        ["MaxNewTokens"] = sampling.MaxNewTokens,
    };

    private static string Newer(SubmittedModel model) =>
        model.ProbeText() + (model is { Steering: null, Stop: [] } ? "" : JsonSerializer.Serialize(new { model.Steering, model.Stop }))
        + model.StrengthText() + (model.TournamentDoubt is { } doubt ? $"from doubt {doubt}" : "")
        + (model.Recalls ? "recalls" : "");

    private static string Hashed(MatchPrior prior, SubmittedModel model)
    {
        if (!prior.IsUsed)
            return "";
        return JsonSerializer.Serialize(new
        {
            prior = new { prior.Weight, prior.Of, prior.Per, prior.IsUsed },
            Reference = prior.Of == PriorModel.Reference ? model.InJob(model.Reference[^1]) : null,
        });
    }
}
