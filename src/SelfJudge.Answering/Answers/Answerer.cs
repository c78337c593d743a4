using System.IO.Hashing;
using System.Text;
using System.Text.Json;
using SelfJudge.Abstractions;
using SelfJudge.Answering.Models;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Randomness;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Answering.Answers;

/// <summary>A model and how it is to answer: so many samples of a prompt, and their tournament.</summary>
internal sealed class Answerer(SubmittedModel model, SamplingOptions sampling, int samples, ulong seed, MatchPrior prior)
{
    private readonly PriorRequest? _prior = PriorRequest.Of(prior, model.Reference is [.., var reference] ? reference.Id : null);

    /// <summary>Model, as it is in its folder, templates, sampling, seed and prior by their hash.</summary>
    public string Job { get; } = HashOf(JsonSerializer.Serialize(
        new { Models = model.Chain.Select(c => c.Id), JudgeTemplates = model.JudgeTemplates.Select(ContentOf), sampling, samples, seed })
        + (prior.IsUsed ? JsonSerializer.Serialize(
            new { prior, Reference = prior.Of == PriorModel.Reference ? model.Reference[^1].Id : null }) : ""));

    /// <summary>The job as the first release named it. Null with a prior, which that release did not have.</summary>
    /// <param name="template">A dialogue template in place of the model's.</param>
    public string? FirstReleaseJob(string? template = null) => prior.IsUsed ? null : HashOf(JsonSerializer.Serialize(new
    {
        model.Name,
        JudgeTemplates = model.JudgeTemplates.Select(ContentOf),
        DialogueTemplate = template ?? model.Chain[^1].DialogueTemplate,
        sampling,
        samples,
        seed,
    }));

    public static string HashOf(string text) => Convert.ToHexStringLower(XxHash64.Hash(Encoding.UTF8.GetBytes(text)));

    /// <summary>A file with a judge template is what stands in it: changed, it makes other results.</summary>
    public static string ContentOf(string judgeTemplate) =>
        JudgeTemplate.IsFile(judgeTemplate) ? File.ReadAllText(judgeTemplate) : judgeTemplate;

    /// <summary>The places of the prompts that are too long, and lose their beginning.</summary>
    public IReadOnlyList<int> CutPrompts(IEnumerable<IReadOnlyList<Turn>> prompts) => model.CutPrompts(prompts, sampling.MaxNewTokens);

    /// <summary>The hosts that answer, not opened yet.</summary>
    public HostPool Hosts(IGrainFactory grains) =>
        new(grains, _prior?.Model is null ? model.Chain : [.. model.Chain, .. model.Reference], model.JudgeTemplates);

    /// <summary>The samples that <see cref="Play"/> would draw, unjudged.</summary>
    public Task<SampleResponse> Sample(IGrainFactory grains, string host, int index, IReadOnlyList<Turn> prompt,
        CancellationToken cancellation) => grains.GetGrain<IPolicyReplicaGrain>(host).Sample(new SampleRequest(model.Id, prompt,
            [.. Enumerable.Range(0, samples).Select(i => Seeds.Derive(SeedOf(index), i))], sampling, null), cancellation);

    /// <summary>Has a prompt sampled and its bracket played.</summary>
    public Task<PromptOutcome> Play(IGrainFactory grains, string host, int index, IReadOnlyList<Turn> prompt,
        CancellationToken cancellation) =>
        // Two submissions of one job may be under way, and what they share is not their prompts.
        grains.GetGrain<IPromptGrain>($"submit/{Job}/{index}/{HashOf(JsonSerializer.Serialize(PromptTurn.Of(prompt)))}")
            .Play(new PromptRequest
            {
                Index = index,
                Turns = prompt,
                PolicyHost = host,
                PolicyModel = model.Id,
                JudgeHost = host,
                JudgeModel = model.Id,
                JudgeTemplates = model.JudgeTemplates,
                Samples = samples,
                Sampling = sampling,
                Seed = SeedOf(index),
                Prior = _prior,
            }, cancellation);

    private ulong SeedOf(int index) => Seeds.Derive(Seeds.Derive(seed, "submit"), index);
}
