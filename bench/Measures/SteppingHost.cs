using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Modeling.Learning;
using SelfJudge.Modeling.Learning.Objectives;
using SelfJudge.Modeling.Sampling;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Losses;
using SelfJudge.Preferences.Randomness;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Templates;
using SelfJudge.Preferences.Tournaments;

namespace SelfJudge.Bench.Measures;

/// <summary>A published model with an adapter, on a bare host that times steps of Self-Judge.</summary>
internal sealed record SteppingHost(ModelHost Host, IPolicyTraining Training, int Samples, int NewTokens)
    : IAsyncDisposable
{
    /// <summary>The id of the base model.</summary>
    public const string Name = "base";

    // As in the recipe of align.
    private static readonly OptimizerOptions Optimizer =
        new(MaxTokensPerBatch: 1024) { SharePrefixes = true, SharePasses = true };

    public static async Task<SteppingHost> Open(string folder, WeightDtype dtype, LoraConfig lora, int samples,
        int newTokens)
    {
        var host = new ModelHost(new ModelHostOptions { Name = $"{dtype}", Dtype = dtype });
        await host.LoadAsync(Name, new ModelSource(folder, null, null, DialogueTemplate.Auto), default);
        var training = await host.OpenTrainingAsync(new("policy", Name, Name, lora, 1, Optimizer), default);
        return new(host, training, samples, newTokens);
    }

    public async Task<StepTimes> Step(Turn[][] questions, IJudge judge)
    {
        await Host.RunExclusive(Name, () => true); // which makes the host forget what earlier rounds have read
        Candidates[] sampled = [];
        PreferencePair[] pairs = [];
        Cohort Together(string what, int index) => new(what, questions.Length, index);
        return new StepTimes(
            await Rounds.Seconds(async () =>
                sampled = await Task.WhenAll(questions.Select((question, i) =>
                    Sample(question, Together("sample", i), (ulong)i)))),
            await Rounds.Seconds(async () =>
                pairs = await Task.WhenAll(sampled.Select((candidates, i) => judge is PointwiseJudge grader
                ? Grade(grader, candidates, Together("grade", i))
                    : Play(judge, candidates, round => Together($"round {round}", i))))),
            await Rounds.Seconds(() => Training.StepAsync(new PreferenceObjective(pairs, new PreferenceLoss()), 0)),
            sampled.Sum(candidates => candidates.Ids!.Completions.Sum(ids => ids.Length)));
    }

    public async ValueTask DisposeAsync()
    {
        await Training.DisposeAsync();
        Host.Dispose();
    }

    public async Task<Candidates> Sample(Turn[] question, Cohort? cohort, ulong seed, string? model = null)
    {
        var encoder = Host.EncoderOf(Name);
        ulong[] seeds = [.. Enumerable.Range(0, Samples).Select(i => Seeds.Derive(seed, i))];
        var prompt =
            new SamplePrompt(encoder.EncodePrompt(question), seeds, new SamplingOptions { MaxNewTokens = NewTokens });
        int[][] answers = [.. (await Host.SampleAsync(model ?? Training.Policy, prompt, cohort,
            default)).Select(answer => answer.Ids)];
        string[] texts = [.. answers.Select(ids => encoder.Tokenizer.Decode(ids))];
        return new Candidates(question, texts) { Ids = new(prompt.Prompt, answers) };
    }

    private static async Task<PreferencePair> Grade(PointwiseJudge judge, Candidates candidates, Cohort cohort)
    {
        var ranked = (await judge.Grade(candidates, cohort, default)).Index().OrderByDescending(grade =>
            grade.Item.Values[0]).ToList();
        return Pair(candidates, ranked[0].Index, ranked[^1].Index) with
        {
            ReferenceChosen = ranked[0].Item.LogProb,
            ReferenceRejected = ranked[^1].Item.LogProb,
        };
    }

    private static async Task<PreferencePair> Play(IJudge judge, Candidates candidates, Func<int, Cohort> cohort)
    {
        var bracket = Bracket.Of(candidates.Texts.Count, 1);
        while (!bracket.IsDecided)
            bracket = bracket.Play((await judge.Compare(candidates,
                [.. bracket.NextRound.Select(pair => (pair.First, pair.Second))],
                cohort(bracket.Round), default)).Verdicts);
        return Pair(candidates, bracket.Champion, bracket.Matches[0].Loser);
    }

    private static PreferencePair Pair(Candidates candidates, int chosen, int rejected) =>
        new(candidates.Ids!.Prompt, candidates.Ids.Completions[chosen], candidates.Ids.Completions[rejected]);
}
