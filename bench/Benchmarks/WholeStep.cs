using SelfJudge.Bench.Measures;
using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Modeling.Learning;
using SelfJudge.Modeling.Learning.Objectives;
using SelfJudge.Modeling.Sampling;
using SelfJudge.Modeling.Tokenizers;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Losses;
using SelfJudge.Preferences.Randomness;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Templates;
using SelfJudge.Preferences.Tournaments;
using SelfJudge.Runs.Judging;

namespace SelfJudge.Bench.Benchmarks;

/// <summary>One step of Self-Judge on a published chat model, against the same step in transformers and PEFT.</summary>
internal static class WholeStep
{
    public const string Name = "step";

    private const int RoundCount = 2, WarmUpPrompts = 2, Samples = 8, NewTokens = 32;

    private static readonly LoraConfig Lora = new(8, 16, ["q_proj", "v_proj"]);

    // As in the recipe of align.
    private static readonly OptimizerOptions Optimizer = new(MaxTokensPerBatch: 1024) { SharePrefixes = true, SharePasses = true };

    public static async Task<IReadOnlyList<Figure>> Measure(string folder, string python)
    {
        var pointwise = JudgeTemplate.ByName("hh-helpful-pointwise");
        await using Side exact = await Side.Open(folder, WeightDtype.Float32), eight = await Side.Open(folder, WeightDtype.Int8);
        using var peer = await TransformersProcess.Start(python, exact.Host.Workers);
        await peer.Load(folder, ["q_proj", "v_proj"]);
        var encoder = exact.Host.EncoderOf(Name);
        (string Title, Func<Turn[][], Task<StepTimes>> Step)[] sides =
        [
            (peer.Name, questions => peer.Step(questions.Select(question => encoder.EncodePrompt(question)), Samples, NewTokens,
                GradePrompts.Question(encoder, pointwise), encoder.EosToken)),
            ("pointwise judge", questions => exact.Step(questions, pointwise)),
            ("pointwise judge, int8", questions => eight.Step(questions, pointwise)),
            ("pairwise judge", questions => exact.Step(questions, JudgeTemplate.HhHelpful)),
        ];
        var steps = sides.Select(_ => new List<StepTimes>()).ToArray();
        var limit = 0.0;
        await Rounds.Alternate(RoundCount, [.. sides.Zip(steps, Func<Task<double>> (side, own) => async () =>
        {
            limit = Math.Max(limit, await MachineLimit.Measure(exact.Host));
            own.Add(await side.Step(own.Count == 0 ? RealModel.Questions[..WarmUpPrompts] : RealModel.Questions));
            return own[^1].Whole;
        })]);
        var flops = new ModelFlops(exact.Host.DescriptionOf(Name).Config);
        return
        [
            .. sides.Index().SelectMany(side =>
                Figures(side.Item.Title, steps[side.Index][1..], steps[0][1..], side.Index == 1 ? Target.AtLeast(5) : null)),
            Ceiling(flops, GradePrompts.Question(encoder, pointwise).Ids.Length, steps[0][1..], limit),
        ];
    }

    // Every token is sampled and graded, and two samples of a prompt also pass forward and backward. Prompts and attention are left out.
    private static Figure Ceiling(ModelFlops flops, int questionTokens, List<StepTimes> peer, double limit)
    {
        var questions = flops.Forward(RealModel.Questions.Length * Samples * questionTokens, 0, 0);
        var seconds = peer.ConvertAll(step => ((2 + 4.0 / Samples) * flops.Forward(step.Tokens, 0, step.Tokens) + questions) / limit / 1e9);
        return Figure.OfRounds("the products alone, at the machine's limit", seconds, "s",
            Rounds.Ratios(peer.Select(step => step.Whole), seconds), "of transformers' speed");
    }

    // The sides draw different samples, so their speeds are compared per sampled token.
    private static IEnumerable<Figure> Figures(string title, List<StepTimes> own, List<StepTimes> peer, Target? target)
    {
        yield return Figure.OfRounds(title, own.ConvertAll(step => step.Whole), "s",
            Rounds.Ratios(own.Select(step => step.Tokens / step.Whole), peer.Select(step => step.Tokens / step.Whole)),
            "of transformers' speed", target);
        (string Title, Func<StepTimes, double> Seconds)[] parts =
            [("sampling", step => step.Sampling), ("judging", step => step.Judging), ("update", step => step.Update)];
        foreach (var part in parts)
            yield return Figure.OfRounds($"  {part.Title}", [.. own.Select(part.Seconds)], "s",
                own.ConvertAll(step => part.Seconds(step) / step.Whole), "of the step");
    }

    private sealed record Side(ModelHost Host, IPolicyTraining Training) : IAsyncDisposable
    {
        public static async Task<Side> Open(string folder, WeightDtype dtype)
        {
            var host = new ModelHost(new ModelHostOptions { Name = $"{dtype}", Dtype = dtype });
            await host.LoadAsync(Name, new ModelSource(folder, null, null, DialogueTemplate.Auto), default);
            return new(host, await host.OpenTrainingAsync(new("policy", Name, Name, Lora, 1, Optimizer), default));
        }

        public async Task<StepTimes> Step(Turn[][] questions, JudgeTemplate template)
        {
            await Host.RunExclusive(Name, () => true); // which makes the host forget what earlier rounds have read
            Candidates[] sampled = [];
            PreferencePair[] pairs = [];
            var judge = HostJudge.Of(Host, Name, [template]);
            Cohort Together(string what, int index) => new(what, questions.Length, index);
            return new StepTimes(
                await Rounds.Seconds(async () =>
                    sampled = await Task.WhenAll(questions.Select((question, i) => Sample(question, Together("sample", i), (ulong)i)))),
                await Rounds.Seconds(async () => pairs = await Task.WhenAll(sampled.Select((candidates, i) => judge is PointwiseJudge grader
                    ? Grade(grader, candidates, Together("grade", i)) : Play(judge, candidates, round => Together($"round {round}", i))))),
                await Rounds.Seconds(() => Training.StepAsync(new PreferenceObjective(pairs, new PreferenceLoss()), 0)),
                sampled.Sum(candidates => candidates.Ids!.Completions.Sum(ids => ids.Length)));
        }

        public async ValueTask DisposeAsync()
        {
            await Training.DisposeAsync();
            Host.Dispose();
        }

        private async Task<Candidates> Sample(Turn[] question, Cohort cohort, ulong seed)
        {
            var encoder = Host.EncoderOf(Name);
            ulong[] seeds = [.. Enumerable.Range(0, Samples).Select(i => Seeds.Derive(seed, i))];
            var prompt = new SamplePrompt(encoder.EncodePrompt(question), seeds, new SamplingOptions { MaxNewTokens = NewTokens });
            int[][] answers = [.. (await Host.SampleAsync(Training.Policy, prompt, cohort, default)).Select(answer => answer.Ids)];
            string[] texts = [.. answers.Select(ids => encoder.Tokenizer.Decode(ids))];
            return new Candidates(question, texts) { Ids = new(prompt.Prompt, answers) };
        }

        private static async Task<PreferencePair> Grade(PointwiseJudge judge, Candidates candidates, Cohort cohort)
        {
            var ranked = (await judge.Grade(candidates, cohort, default)).Index().OrderByDescending(grade => grade.Item.Values[0]).ToList();
            return Pair(candidates, ranked[0].Index, ranked[^1].Index) with
            {
                ReferenceChosen = ranked[0].Item.LogProb,
                ReferenceRejected = ranked[^1].Item.LogProb,
            };
        }

        private static async Task<PreferencePair> Play(IJudge judge, Candidates candidates, Func<int, Cohort> cohort)
        {
            var bracket = Bracket.Of(Samples, 1);
            while (!bracket.IsDecided)
                bracket = bracket.Play((await judge.Compare(candidates, [.. bracket.NextRound.Select(pair => (pair.First, pair.Second))],
                    cohort(bracket.Round), default)).Verdicts);
            return Pair(candidates, bracket.Champion, bracket.Matches[0].Loser);
        }

        private static PreferencePair Pair(Candidates candidates, int chosen, int rejected) =>
            new(candidates.Ids!.Prompt, candidates.Ids.Completions[chosen], candidates.Ids.Completions[rejected]);
    }
}
