using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Modeling.Learning;
using SelfJudge.Modeling.Sampling;
using SelfJudge.Modeling.Tokenizers;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Judging;
using SelfJudge.Runs.Stages;

namespace SelfJudge.Runs.Planning;

/// <summary>What the parts of a run cost on a machine, in seconds, for typical items of its data.</summary>
/// <param name="Steps">A step of each stage, by its name.</param>
/// <param name="JudgedPair">Judging one pair.</param>
/// <param name="Answer">Sampling one answer of a trained model.</param>
/// <param name="UntrainedAnswer">Sampling one answer of the model that the run starts from.</param>
public sealed record RunSpeeds(IReadOnlyDictionary<string, double> Steps, double JudgedPair, double Answer, double UntrainedAnswer)
{
    /// <summary>Fitting the relevance head; 0 if the run needs none, or has it in the cache.</summary>
    internal double Relevance { get; init; }

    /// <summary>Reading one pair for the probe.</summary>
    internal double ProbedPair { get; init; }

    /// <summary>Times small batches of each kind of work on the run's model, at learning rate 0. It writes nothing.</summary>
    /// <param name="probe">The time that each of about four measurements may take, if the model is fast enough.</param>
    public static async Task<RunSpeeds> Measure(Recipe recipe, TrainingData data, ModelHostOptions options, TimeSpan probe,
        CancellationToken cancellation)
    {
        using var host = new ModelHost(options);
        var rehearsal = new Rehearsal(recipe, host, cancellation);
        await rehearsal.Load();
        return await new Timing(recipe, data, host, rehearsal, Rehearsal.Start, probe.TotalSeconds, cancellation).Measure();
    }

    private sealed class Timing(Recipe recipe, TrainingData data, ModelHost host, Rehearsal rehearsal, string model, double seconds,
        CancellationToken cancellation)
    {
        private const int PairsLookedAt = 400, StepsLookedAt = 16, SmallestBatch = 2, Batch = 16;

        // About what a chat template makes of the probe's question.
        private const int QuestionTokens = 16;

        // Not every prompt yields a pair: samples may be identical, or their grades too close.
        private const double PromptsWithPairs = 0.7;

        // Chat models are wordy before they have learned the data's answers.
        private const double UntrainedShareOfLimit = 0.5;

        private readonly PromptEncoder _encoder = host.EncoderOf(model);
        private readonly IReadOnlyList<PreferenceExample> _pairs = data.Pairs.Count > 0
            ? HeldOutSample.Of(data.Pairs, PairsLookedAt, recipe.Seed)
            : recipe.Task is null ? StandIns(recipe, data)
            : [.. data.Answers.Take(PairsLookedAt).Select(example => example with { Rejected = example.Chosen })];

        private List<PreferencePair> Encoded => field ??= [.. _pairs.Select(pair => ExampleBuilder.Pair(_encoder, pair))];

        public async Task<RunSpeeds> Measure()
        {
            var limit = recipe.Sampling.MaxNewTokens;
            var isSampled = recipe.Task is null && recipe.Rules.PlansByOwnAnswers || recipe.ProbeReader is not null;
            var hasOnlyLabels = recipe is { Rules.ReviewsProbe: true, Judge.Probe: { Relevance: 0, Likelihood: null or 0 } }
                && data.Pairs.Count > 0;
            var fitsRelevance = recipe.ProbeReader is null ? recipe.Rules.WatchesRelevance && recipe.Task is null
                : !hasOnlyLabels;
            var answer = isSampled ? await OwnLength() : Encoded.Average(p => Math.Min(p.Chosen.Length, limit));
            var prompt = Enumerable.Range(0, PairsLookedAt).Average(n => _encoder.EncodePrompt(data.Prompt(n), limit).Length);
            var read = await Reading(recipe.Stages[^1]);
            var drawn = await Sampling(recipe.Stages.Max(s => s.Spec.IsRollout ? s.Samples : 1), read);
            var steps = new Dictionary<string, double>();
            double? preferring = null;
            foreach (var stage in recipe.Stages.Where(s => !s.Spec.IsRollout))
            {
                var (perToken, tokens) = await Training(stage);
                steps[stage.Name] = perToken * tokens;
                preferring = stage.Spec.LearnsPreferences ? perToken : preferring;
            }
            foreach (var stage in recipe.Stages.Where(s => s.Spec.IsRollout))
            {
                var judged = recipe.FormOf(stage).GivesScores() ? prompt + stage.Samples * answer
                    : stage.Spec.ComparisonsOfPrompt(stage) * (prompt + 2 * answer);
                judged *= recipe.IsProbed(stage) && recipe.JudgeOf(stage) is JudgeRef.Folder ? 1 + ReaderCost() : 1;
                var learned = (recipe.KlOf(stage) is null ? PromptsWithPairs : 1)
                    * Math.Max(1, stage.Spec.PairsOfPrompt(stage)) * 2 * (prompt + answer);
                if (ShareAboveTraces(stage) is { } above)
                {
                    // The probe reads its question. Reference, forward and backward pass run only above it.
                    var questions = stage.Samples * QuestionTokens;
                    var computed = prompt + (1 - above) * questions + above * (judged + 2 * learned);
                    steps[stage.Name] = stage.Prompts * (read * computed + drawn * stage.Samples * answer);
                    continue;
                }
                // Without a measurement: a reference, a forward and a backward pass.
                steps[stage.Name] = stage.Prompts * (read * (prompt + judged) + drawn * stage.Samples * answer
                    + (preferring ?? 3 * read) * learned);
                // A teacher's new labels are few beside those that the judge learns again.
                steps[stage.Name] += (recipe.IsProbed(stage) ? 0 : stage.Teacher?.ReplayedOf(stage.Prompts) ?? 0)
                    * (preferring ?? 3 * read) * judged;
            }
            return new RunSpeeds(steps, read * Encoded.Average(SharedTokens), read * prompt + drawn * answer,
                read * prompt + drawn * (isSampled ? answer : Math.Max(answer, UntrainedShareOfLimit * limit)))
            {
                Relevance = fitsRelevance
                    ? ReaderCost() * new RelevanceFit(new ProbeReader(host, model)).Seconds(read, drawn) : 0,
                ProbedPair = ReaderCost() * read * Encoded.Average(SharedTokens),
            };
        }

        // The part of a pass that is left where a step starts from the traces of sampling; null where it does not.
        private double? ShareAboveTraces(StageRecipe stage)
        {
            var config = host.DescriptionOf(model).Config;
            var below = StageSpec.ToLora(recipe.AdapterOf(stage))?.For(config).LayersBelow(config) ?? 0;
            if (host.Store.Traces is null || !recipe.IsProbed(stage) || recipe.Judge.Probe.Reader is not null
                || TraceLayout.Of(config, below, isLearned: true) is not { ProbedLayers: > 0 })
                return null;
            double From(int first) => (double)config.VocabSize * config.HiddenSize + Projection.InLayers(config)
                .Where(found => found.Layer >= first)
                .Sum(found => (double)found.Projection.Inputs * found.Projection.Outputs);
            return From(below) / From(0);
        }

        // A model's own answers may be several times as long as the data's.
        private async Task<double> OwnLength()
        {
            var sampled = await Task.WhenAll(Enumerable.Range(0, Batch).Select(n => host.SampleAsync(model,
                new(_encoder.EncodePrompt(data.Prompt(n), recipe.Sampling.MaxNewTokens), [(ulong)n], recipe.Sampling), null,
                cancellation)));
            return sampled.Average(samples => samples[0].Ids.Length);
        }

        // Another reader is not loaded for this. Its time is taken to grow with its size.
        private double ReaderCost() => recipe.Judge.Probe.Reader is not { } reader ? 1
            : (double)ParameterLayout.Of(ModelFolder.ReadConfig(reader)).Size / ParameterLayout.Of(host.DescriptionOf(model).Config).Size;

        // For data that has only prompts: answers of a typical length.
        private static List<PreferenceExample> StandIns(Recipe recipe, TrainingData data)
        {
            var answer = string.Join(' ', Enumerable.Repeat("the", 1 + (int)(UntrainedShareOfLimit * recipe.Sampling.MaxNewTokens)));
            return [.. Enumerable.Range(0, PairsLookedAt).Select(n => new PreferenceExample(data.Prompt(n), answer, $"a {answer}"))];
        }

        private static int SharedTokens(PreferencePair pair) => pair.Tokens - pair.Prompt.Length;

        private Task<double> Reading(StageRecipe stage) => SecondsPerToken(async (count, round) =>
        {
            var places = Places(count, round);
            var comparisons = places.Select(i => new PairToJudge(_pairs[i].Prompt, _pairs[i].Chosen, _pairs[i].Rejected));
            if (recipe.JudgeOf(stage).Kind is null)
                await rehearsal.Judge(stage, model, comparisons);
            else
                await host.LogProbsAsync(model, JudgeMetrics.Responses(_encoder, places.Select(i => _pairs[i])), cancellation);
            return places.Sum(i => SharedTokens(Encoded[i]));
        });

        // The samples end where the data's answers do, as those of a trained model will. Reading the prompts is not counted.
        private async Task<double> Sampling(int samples, double read)
        {
            var promptsPerDrawn = 0.0;
            var whole = await SecondsPerToken(async (count, round) =>
            {
                var places = Places(count, round);
                var sampled = await Task.WhenAll(places.Select(i => host.SampleAsync(model, Asked(i, samples), null, cancellation)));
                var drawn = sampled.Sum(all => all.Sum(s => s.Ids.Length));
                promptsPerDrawn = (double)places.Sum(i => Asked(i, samples).Prompt.Length) / drawn;
                return drawn;
            });
            return Math.Max(whole - read * promptsPerDrawn, whole / 2);
        }

        private SamplePrompt Asked(int place, int samples) => rehearsal.Prompt(_pairs[place].Prompt, place, samples) with
        {
            Watcher = new Lengths([.. Enumerable.Range(place * samples, samples).Select(i => Encoded[i % Encoded.Count].Chosen.Length)]),
        };

        private async Task<(double PerToken, double TokensOfStep)> Training(StageRecipe stage)
        {
            await using var training = await rehearsal.Open(stage with { Adapter = recipe.AdapterOf(stage) }, model);
            var perToken = await SecondsPerToken(async (count, round) =>
            {
                var objective = Steps(stage with
                {
                    Prompts = Math.Min(stage.Prompts, count),
                    PolicyExamples = Math.Min(stage.PolicyExamples, count),
                    JudgePairs = Math.Min(stage.JudgePairs, count),
                })(round);
                await training.StepAsync(objective, 0);
                return objective.Lengths.Sum();
            });
            return (perToken, Enumerable.Range(0, StepsLookedAt).Select(Steps(stage)).Average(o => o.Lengths.Sum()));
        }

        private Func<int, Objective> Steps(StageRecipe stage)
        {
            var batches = new StageBatches(recipe, stage, data, _encoder);
            return step => StepObjectives.Of(stage, batches.Material(step))!;
        }

        private List<int> Places(int count, int round) => [.. Enumerable.Range(round * Batch, count).Select(i => i % _pairs.Count)];

        // The first, smallest batch warms up and shows how large the next may be. A fast model repeats that for a steadier figure.
        private async Task<double> SecondsPerToken(Func<int, int, Task<int>> work)
        {
            var first = await Timed(SmallestBatch, 0);
            var count = (int)Math.Clamp(2 * SmallestBatch * seconds / first.Seconds, SmallestBatch, Batch);
            var (spent, tokens) = await Timed(count, 1);
            for (var round = 2; spent < Math.Min(1, seconds / 2); round++)
            {
                var more = await Timed(count, round);
                spent += more.Seconds;
                tokens += more.Tokens;
            }
            return spent / tokens;

            async Task<(double Seconds, long Tokens)> Timed(int items, int round)
            {
                cancellation.ThrowIfCancellationRequested();
                var started = host.Time.GetTimestamp();
                var done = await work(items, round);
                return (host.Time.GetElapsedTime(started).TotalSeconds, done);
            }
        }
    }

    private sealed class Lengths(int[] left) : SampleWatcher
    {
        public override bool Drawn(int sample, ScoredToken token, FinishReason? finish) => --left[sample] <= 0;
    }
}
