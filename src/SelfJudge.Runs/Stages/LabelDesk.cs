using SelfJudge.Abstractions;
using SelfJudge.Modeling.Sampling;
using SelfJudge.Modeling.Tokenizers;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Randomness;
using SelfJudge.Runs.Models;
using SelfJudge.Runs.Teaching;

namespace SelfJudge.Runs.Stages;

/// <summary>
/// A person who teaches a probe. Beside the stage's steps it keeps a stock of pairs from the current model, and refits the probe whenever
/// a label is given or taken back. Training begins at half of the labels, so that the others correct the judge on the changed model.
/// </summary>
internal sealed class LabelDesk(StageContext context, StageJudge judge) : IStageTeacher
{
    // The stock outlasts an optimizer step, during which nothing is sampled. The spare pairs stand in for skipped ones.
    private const int Stock = 12, Spare = 2, AtFirst = 3, AtOnce = 6, MostInVain = 100;

    private static readonly TimeSpan LookPeriod = TimeSpan.FromMilliseconds(250);

    private readonly LabelBook _book = new(context.Folder);
    private readonly LearningCurve _curve = new(context.Folder, context.Stage.Name);
    private Task[] _loops = [];
    private volatile List<LabelQuestion> _questions = [];
    private volatile bool _isStopped;
    private volatile Learned? _learned;
    private volatile int _step;
    private int _nextPrompt, _inVain;

    public string? Warning { get; private set; }

    public async Task Begin(StageProgress progress)
    {
        _step = progress.Step;
        _questions = _book.Questions().FindAll(question => question.Stage == context.Stage.Name);
        _nextPrompt = _questions.Select(question => question.Index + 1).DefaultIfEmpty().Max();
        await Restock();
        _loops = [Task.Run(() => Repeat(Restock)), Task.Run(() => Repeat(Refit))];
    }

    public bool IsAwaited(int step)
    {
        Array.Find(_loops, loop => loop.IsFaulted)?.GetAwaiter().GetResult();
        if (_learned is not var (labels, hasTaste))
            return true;
        // Without a preference the probe would judge by relevance alone, which nobody has asked for.
        if (labels.IsComplete && !hasTaste)
            throw new DataException($"stage {context.Stage.Name}: all {labels.Given} labels are ties, so there is no "
                + "taste to learn. Decide on one style, and pick the answer that has more of it, however slightly. "
                + $"Resume with --labels {2 * labels.Given} to get more pairs");
        return !hasTaste || labels.Given < labels.NeededFor(step);
    }

    public Task<Lesson> Teach(StageProgress progress, IReadOnlyList<TripletBatch> batches, Func<string, IGrader> graders,
        CancellationToken cancellation)
    {
        _step = progress.Step + 1;
        var labels = _learned!.Labels;
        var learned = labels.Given;
        var trust = judge.Trust!;
        if (!trust.IsTrusted && labels.IsComplete)
            Warning = $"stage {context.Stage.Name}: the labels do not show that the probe is better than chance. It learns a style more "
                + "easily than facts. The less it has learned, the more relevance alone decides";
        return Task.FromResult(new Lesson([], [], new HashSet<int>(), learned,
            Lesson.FiguresOf(progress.LabelsLearned, learned - progress.LabelsLearned, trust, usesJudge: true)));
    }

    public async Task Stop()
    {
        _isStopped = true;
        await Task.WhenAll(_loops).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task Repeat(Func<Task> work)
    {
        for (; !_isStopped; await Task.Delay(LookPeriod, context.Host.Time))
            await work();
    }

    private Labelling Read() => new(context.Folder, context.Stage, isOfProbe: true, _questions);

    private async Task Refit()
    {
        var labels = Read();
        await judge.Learn(labels.Labels);
        var trust = judge.Trust!;
        if (labels.Picks != _learned?.Labels.Picks && trust.Accuracy is { } agreement)
            _curve.Add(labels.Picks, agreement.Mean);
        _learned = new Learned(labels, HasTaste: labels.Picks > 0 || trust.Prompts > 0);
    }

    private async Task Restock()
    {
        var labels = Read();
        if (labels.IsComplete || labels.Open.Count >= Math.Min(Stock, labels.Wanted - labels.Given + Spare))
            return;
        var drawn = await Task.WhenAll(Enumerable.Range(_nextPrompt, _questions.Count == 0 ? AtFirst : AtOnce).Select(Draw));
        _nextPrompt += drawn.Length;
        foreach (var question in drawn.TakeWhile(_ => !_isStopped))
            if (question.Samples[0].Text != question.Samples[1].Text)
            {
                _book.Add(question);
                _questions = [.. _questions, question];
                _inVain = 0;
            }
            else if (++_inVain == MostInVain)
                throw new DataException($"stage {context.Stage.Name}: the model gave two equal answers to {MostInVain} prompts in a row, "
                    + "so there is nothing to label: raise sampling.temperature");
    }

    // Its prompts follow those of the stage's steps, so that the policy is not trained on the labelled ones first.
    private async Task<LabelQuestion> Draw(int index)
    {
        var (recipe, stage, _, data, host, policy, _) = context;
        var prompt = data.PromptOf(stage, stage.Steps + 1, index);
        var encoder = host.EncoderOf(policy);
        var seed = Seeds.Derive(recipe.Seed, $"{stage.Name}/person");
        var asked = new SamplePrompt(encoder.EncodePrompt(prompt, recipe.Sampling.MaxNewTokens),
            [Seeds.Derive(seed, index, 0), Seeds.Derive(seed, index, 1)], recipe.Sampling);
        var samples = await HostCalls.WithBackOff(host.Time, () => host.SampleAsync(policy, asked, null, default), default);
        var answers = recipe.JudgeReadsThoughts() ? null : SampledAnswers.Of(encoder, prompt);
        return new LabelQuestion($"{stage.Name}/{_step}/{index}", stage.Name, _step, index, IsRandom: true, prompt, asked.Prompt,
            [.. samples.Select(s => new AskedSample(answers?.AnswerOf(s.Ids) ?? encoder.Tokenizer.Decode(s.Ids), s.Ids, Grade: 0))]);
    }

    private sealed record Learned(Labelling Labels, bool HasTaste);
}
