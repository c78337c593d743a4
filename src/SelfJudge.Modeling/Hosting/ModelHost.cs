using System.Runtime.CompilerServices;
using System.Threading.Channels;
using SelfJudge.Modeling.Learning;
using SelfJudge.Modeling.Learning.Objectives;
using SelfJudge.Modeling.Native;
using SelfJudge.Modeling.Sampling;
using SelfJudge.Modeling.Tensors;
using SelfJudge.Modeling.Tokenizers;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Probes;
using SelfJudge.Preferences.Sampling;

namespace SelfJudge.Modeling.Hosting;

/// <summary>
/// One thread owns the device and does all tensor work on it: it loads, samples, judges and trains, and divides each
/// batch among the workers of a CPU. Requests that wait together are run together; generation runs in slices of a few
/// tokens, so that judging, training and new prompts get in between. <see cref="HostScheduler"/> decides what runs next,
/// <see cref="BatchRunner"/> computes it, with the models of a <see cref="ModelStore"/>.
/// </summary>
public sealed class ModelHost : IModelHost, IDisposable
{
    private readonly ModelHostOptions _options;
    private readonly HostDevice _device;
    private readonly BatchRunner _runner;
    private readonly Thread _thread;

    // Held to touch the scheduler or the flag, never while something is computed; pulsed when either changes.
    private readonly object _gate = new();
    private readonly HostScheduler _scheduler;
    private bool _isStopping;

    /// <summary>Starts a host without models.</summary>
    /// <param name="time">The clock for windows, timeouts and spent time; null is the system's.</param>
    /// <exception cref="DeviceException">There is no such device, or it cannot compute with the type of weights.</exception>
    public ModelHost(ModelHostOptions options, TimeProvider? time = null)
    {
        _options = options;
#pragma warning disable RS0030 // Who needs no other time is given the system's here, once.
        Time = time ?? TimeProvider.System;
#pragma warning restore RS0030
        _device = HostDevice.Open(options);
        Meter = new HostMeter(Time);
        Store = new ModelStore(options, _device, Time);
        _scheduler = new HostScheduler(options, Time);
        _runner = new BatchRunner(options, _device, Store, Meter, Time);
        _thread = new Thread(Loop) { IsBackground = true, Name = $"model host {options.Name}" };
        _thread.Start();
    }

    public string Name => _options.Name;

    public TimeProvider Time { get; }

    public string Device => _device.Description;

    public int Workers => _device.Workers;

    public bool SamplesInEightBits => _device.HasEightBits;

    public HostStatus Status
    {
        get
        {
            int arrived;
            lock (_gate)
                arrived = _scheduler.Arrived;
            return Meter.Status(arrived, Store.Ids);
        }
    }

    internal HostMeter Meter { get; }

    internal ModelStore Store { get; }

    /// <summary>Tokens whose keys and values are kept.</summary>
    internal int HeldTokens => Store.Prefixes?.Count ?? 0;

    public ModelDescription DescriptionOf(string model) => Find(model).Description;

    public PromptEncoder EncoderOf(string model) => Find(model).Encoder;

    public long VersionOf(string model) => Find(model).Version;

    public Task LoadAsync(string model, ModelSource source, CancellationToken cancellation) =>
        RunExclusive(model, () => Store.Load(model, source));

    public Task UnloadAsync(string model) => RunExclusive(model, () => Store.Unload(model));

    public Task SaveAsync(string model, string folder, string baseModelName, string origin = "") =>
        RunExclusive(model, () => Store.Save(model, folder, baseModelName, origin));

    public Task<SampledSequence[]> SampleAsync(string model, SamplePrompt prompt, Cohort? cohort, CancellationToken cancellation)
    {
        RequestChecks.Sampling(Find(model), prompt);
        var job = new GenerationJob(prompt, cancellation);
        Enqueue(new GenerateWork(model, job, cohort));
        return job.Result;
    }

    public async IAsyncEnumerable<int> StreamAsync(string model, SamplePrompt prompt,
        [EnumeratorCancellation] CancellationToken cancellation)
    {
        if (prompt.Seeds.Count != 1)
            throw new ArgumentException($"a stream is of one sample; asked for are {prompt.Seeds.Count}");
        using var abandoned = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var tokens = Channel.CreateUnbounded<int>(); // bounded by the length that is asked for
        var sampled = SampleAsync(model, prompt with { Watcher = new TokenWriter(tokens) }, null, abandoned.Token);
        _ = sampled.ContinueWith(s => tokens.Writer.TryComplete(s.Exception?.InnerException),
            CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
        try
        {
            await foreach (var token in tokens.Reader.ReadAllAsync(cancellation))
                yield return token;
        }
        finally
        {
            // Sampling ends when the caller stops reading.
            await abandoned.CancelAsync();
        }
    }

    public Task<JudgeProbabilities[]> JudgeAsync(string model, IReadOnlyList<EncodedJudgePrompt> prompts, Cohort? cohort,
        CancellationToken cancellation)
    {
        RequestChecks.Judging(Find(model), prompts);
        var completion = new TaskCompletionSource<JudgeProbabilities[]>(TaskCreationOptions.RunContinuationsAsynchronously);
        Enqueue(new JudgeWork(model, prompts, completion, cohort, cancellation));
        return completion.Task;
    }

    public Task<GradeReading[]> GradeAsync(string model, IReadOnlyList<GradePrompt> prompts, Cohort? cohort, CancellationToken cancellation)
    {
        RequestChecks.Grading(Find(model), prompts);
        var completion = new TaskCompletionSource<GradeReading[]>(TaskCreationOptions.RunContinuationsAsynchronously);
        Enqueue(new GradeWork(model, prompts, completion, cohort, cancellation));
        return completion.Task;
    }

    public Task<double[]> RewardsAsync(string model, IReadOnlyList<ResponseSequence> sequences, Cohort? cohort,
        CancellationToken cancellation)
    {
        RequestChecks.Rewards(Find(model), sequences);
        var completion = new TaskCompletionSource<double[]>(TaskCreationOptions.RunContinuationsAsynchronously);
        Enqueue(new RewardWork(model, sequences, completion, cohort, cancellation));
        return completion.Task;
    }

    public Task<double[]> LogProbsAsync(string model, IReadOnlyList<ResponseSequence> sequences, CancellationToken cancellation)
    {
        RequestChecks.LogProbs(Find(model), sequences);
        return RunExclusive(model, () =>
        {
            cancellation.ThrowIfCancellationRequested();
            return _runner.LogProbs(Find(model).Model, sequences);
        });
    }

    public Task<IPolicyTraining> OpenTrainingAsync(TrainingSpec spec, CancellationToken cancellation) =>
        RunExclusive<IPolicyTraining>(spec.Policy, () =>
        {
            var from = Find(spec.From);
            var reference = spec.Reference is null ? null : Find(spec.Reference);
            var policy = Store.AddPolicy(spec, from);
            var weights = reference?.Weights.Use();
            try
            {
                var trainer = new PolicyTrainer(policy.Model, reference?.Model, _runner.Workers, spec.Optimizer);
                return new PolicyTraining(this, policy, weights, trainer, policy.Model.Adapter?.Config);
            }
            catch
            {
                weights?.Release();
                Store.Unload(spec.Policy);
                throw;
            }
        });

    public Task ReplicateAsync(TrainingSpec spec, CancellationToken cancellation) =>
        RunExclusive(spec.Policy, () => Store.AddPolicy(spec, Find(spec.From)).Version = -1);

    public Task<TrainedWeights> WeightsAsync(string model) => Copy(model, () => WeightsOf(Find(model)));

    public Task SetWeightsAsync(string model, TrainedWeights weights) => RunExclusive(model, () =>
    {
        Store.Traces?.Clear();
        Find(model).Trained.CopyFrom(weights.Parts);
        Find(model).Version = weights.Version;
    });

    public Task<ShardGradient> GradientAsync(string model, IReadOnlyList<PreferencePair> pairs, int stepPairs, string weights) =>
        Train(model, [.. pairs.Select(p => p.Tokens)], () =>
        {
            var policy = Find(model);
            var spec = policy.Training ?? throw new InvalidOperationException($"model '{model}' stands in for none that is trained");
            if (WeightsOf(policy).Hash != weights)
                throw new InvalidOperationException($"model host {Name} has other weights of '{model}' than the host that trains it");
            var reference = spec.Reference is null ? null : Find(spec.Reference).Model;
            using var passes = new WorkerPasses(policy.Model, reference, _runner.Workers, spec.Optimizer);
            return new PreferenceObjective(pairs, spec.Loss) { StepPairs = stepPairs }.Gradient(passes);
        });

    /// <summary>Ends running work, rejects waiting requests, and frees every model.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            if (_isStopping)
                return;
            _isStopping = true;
            Monitor.PulseAll(_gate);
        }
        _thread.Join();
        _runner.Dispose();
    }

    /// <summary>The hidden states of answers, read with the adapter off.</summary>
    internal Task<AnswerStates[]> StatesAsync(string model, IReadOnlyList<StatePrompt> prompts, Cohort? cohort,
        CancellationToken cancellation)
    {
        RequestChecks.Grading(Find(model), [.. prompts.Select(prompt => new GradePrompt(prompt.Ids, 0, 0, prompt.Scored ?? default))]);
        var completion = new TaskCompletionSource<AnswerStates[]>(TaskCreationOptions.RunContinuationsAsynchronously);
        Enqueue(new StateWork(model, prompts, completion, cohort, cancellation));
        return completion.Task;
    }

    /// <param name="lengths">Tokens of all that passes forward and backward.</param>
    internal Task<T> Train<T>(string model, IReadOnlyList<int> lengths, Func<T> body) =>
        RunExclusive(model, () => _runner.Train(lengths.Sum(n => (long)n), body), WorkKind.Training);

    /// <summary>Copies something of a model. What was made from weights stays: a step's snapshot is taken between the rounds of the next
    /// step's brackets.</summary>
    internal Task<T> Copy<T>(string model, Func<T> body) => RunExclusive(model, body, onlyReads: true);

    internal Task<T> RunExclusive<T>(string model, Func<T> body, WorkKind kind = WorkKind.Other, bool onlyReads = false)
    {
        var completion = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        Enqueue(new ExclusiveWork(model, Complete, e => completion.TrySetException(e), kind) { OnlyReads = onlyReads });
        return completion.Task;

        void Complete()
        {
            var result = body();
            // A training step reads the totals as soon as it has its result.
            Meter.CountTime();
            completion.TrySetResult(result);
        }
    }

    internal HostedModel Find(string model) => Store.Find(model);

    private static TrainedWeights WeightsOf(HostedModel model) => new(model.Version, model.Trained.ToBytes());

    private Task<bool> RunExclusive(string model, Action body) => RunExclusive(model, () =>
    {
        body();
        return true;
    });

    private void Enqueue(HostWork work)
    {
        lock (_gate)
        {
            ObjectDisposedException.ThrowIf(_isStopping, this);
            _scheduler.Enqueue(work);
            Monitor.Pulse(_gate);
        }
    }

    private void Loop()
    {
        TorchRuntime.UseOneThread();
        while (Next() is { } steps)
            foreach (var step in steps)
                Run(step);
        lock (_gate)
            _scheduler.FailAll(new ObjectDisposedException(nameof(ModelHost), $"model host {Name} is stopping"));
        Store.Dispose();
    }

    // What the next turn does, once there is something to do; null when the host is to stop.
    private IReadOnlyList<HostStep>? Next()
    {
        var generating = Store.Models.Where(m => m.IsGenerating).Select(m => m.Id).ToHashSet(StringComparer.Ordinal);
        lock (_gate)
        {
            while (!_isStopping)
            {
                var wait = _scheduler.Receive(generating.Count > 0);
                if (wait == TimeSpan.Zero)
                    return _scheduler.Next(generating);
                // Whole milliseconds: it would not wait for a part of one.
                Monitor.Wait(_gate, TimeSpan.FromMilliseconds(Math.Ceiling(wait.TotalMilliseconds)));
            }
            return null;
        }
    }

    private void Run(HostStep step)
    {
        switch (step)
        {
            case Admission admission:
                _runner.Admit(admission);
                break;
            case Reading reading:
                BatchSpans.Around("judging batch", Name, reading.Work.Select(work => work.Trace),
                    () => Meter.Measure(WorkKind.Judging, () => _runner.Read(reading)));
                break;
            case GenerationSlice:
                BatchSpans.Around("sampling batch", Name, _runner.Jobs.Select(job => job.Trace),
                    () => Meter.Measure(WorkKind.Sampling, _runner.Generate));
                break;
            case ExclusiveStep { Work: var work }:
                Meter.Measure(work.Kind, () => _runner.RunAlone(work));
                break;
            default:
                throw new InvalidOperationException($"a host does not know what {step.GetType().Name} is");
        }
    }

    private sealed class TokenWriter(ChannelWriter<int> tokens) : SampleWatcher
    {
        public override bool Drawn(int sample, ScoredToken token, FinishReason? finish) => !tokens.TryWrite(token.Id);
    }
}
