using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Kernels.Cpu;
using SelfJudge.Modeling.Learning;
using SelfJudge.Modeling.Sampling;
using SelfJudge.Modeling.Tensors;
using SelfJudge.Modeling.Workers;

namespace SelfJudge.Modeling.Hosting;

/// <summary>
/// Computes batches: divides each among the workers, and hands its results, or its failure, to whoever asked for them. Used by
/// the device thread alone.
/// </summary>
internal sealed class BatchRunner(ModelHostOptions options, HostDevice device, ModelStore store, HostMeter meter, TimeProvider time)
    : IDisposable
{
    // A caller is small beside one who has so many times as many samples under way.
    private const int SmallShare = 8;

    // Tokens of prompts that a CPU's worker reads before others get their turn.
    private const int ShortPiece = 64, LongPiece = 256;

    // All other work waits for a slice, and a large batch on a CPU takes seconds for each token.
    private static readonly TimeSpan LongestSlice = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(1);

    private TimeSpan _owed; // to small callers
    private int _sliceTokens = options.SliceTokens;

    /// <summary>Among which batches are divided.</summary>
    public WorkerPool Workers { get; } = new(device.Workers);

    private ProductTeam Team => field ??= new(Workers.Count, Workers.Run, time);

    /// <summary>What is in generation or waits for room.</summary>
    public IEnumerable<GenerationJob> Jobs => Enumerable.Range(0, Workers.Count).SelectMany(LanesOf).SelectMany(lane => lane.Jobs);

    /// <summary>Divides the samples that begin among the lanes of their model.</summary>
    public void Admit(Admission admission)
    {
        var work = admission.Work;
        if (store.TryFind(admission.Model) is not { } hosted)
        {
            foreach (var w in work)
                w.Fail(new UnknownModelException(options.Name, w.Model));
            return;
        }
        if (hosted.ChoosingLane is { } choosing)
        {
            foreach (var w in work.Where(w => w.Job.Request.ChooserOf is not null))
                choosing.Add(w.Job, hosted.Policy);
            work = [.. work.Where(w => w.Job.Request.ChooserOf is null)];
            if (work.Count == 0)
                return;
        }
        // A cohort stays in its model's own lane: on a GPU, the other rows of a batch change the last bits.
        if (hosted.Weights.Lane is { } shared && work[0].Cohort is null)
        {
            foreach (var w in work)
                shared.Add(w.Job, hosted.Policy);
            return;
        }
        var tokens = work.Select(w => (int)Math.Min(int.MaxValue, (long)w.Job.Request.Prompt.Length * w.Job.Request.Seeds.Count));
        var shares = WorkShares.Balance([.. tokens], Workers.Count);
        // A single request goes to the worker with the least to do.
        var order = Enumerable.Range(0, Workers.Count).OrderBy(i => hosted.Lanes[i].Load).ToArray();
        for (var i = 0; i < shares.Length; i++)
            foreach (var index in shares[i])
                hosted.Lanes[order[i]].Add(work[index].Job, hosted.Policy);
    }

    /// <summary>Advances what generates by a slice of tokens. After a slice of all, small callers get as much time alone.</summary>
    public void Generate()
    {
        store.PackGenerating(Workers, (hosted, failure) =>
        {
            foreach (var lane in hosted.OwnLanes)
                lane.Fail(Told(failure, WorkKind.Sampling, hosted.Id));
        });
        var (started, small) = (time.GetTimestamp(), SmallCallers());
        if (small.Count > 0 && _owed > TimeSpan.Zero && Advance(small, options.MaxActiveSequences / SmallShare) > 0)
        {
            _owed -= time.GetElapsedTime(started);
            return;
        }
        Advance(null, 0);
        _owed = time.GetElapsedTime(started);
        _sliceTokens = (int)Math.Clamp(_sliceTokens * (LongestSlice / _owed), 1, options.SliceTokens);
    }

    /// <summary>Trains, in the time that a simulated device would take.</summary>
    /// <param name="tokens">That pass forward and backward.</param>
    public T Train<T>(long tokens, Func<T> body)
    {
        var started = time.GetTimestamp();
        var result = body();
        Simulate(options.SimulatedTrainingSpeed, tokens, started);
        return result;
    }

    /// <summary>Runs a batch of readings.</summary>
    public void Read(Reading reading)
    {
        if (reading.Work[0] is JudgeWork)
            Read([.. reading.Work.Cast<JudgeWork>()], p => p.Ids, JudgeTokens.Probabilities);
        else if (reading.Work[0] is GradeWork)
            foreach (var alike in reading.Work.Cast<GradeWork>().GroupBy(work => work.Items.Any(p => !p.Scored.Equals(default))))
                Read([.. alike], p => p.Ids, GradeTokens.Read, alike.Key ? hosted => hosted.Model : null);
        else if (reading.Work[0] is StateWork)
            Read([.. reading.Work.Cast<StateWork>()], p => p.Ids, (model, items, _) => StateReadings.Read(model, items), h => h.Bare);
        else
            Read([.. reading.Work.Cast<RewardWork>()], s => s.Ids(), ScalarReadings.Rewards);
    }

    /// <summary>log π(response | prompt) of each sequence, in nats.</summary>
    public double[] LogProbs(DecoderModel model, IReadOnlyList<ResponseSequence> sequences)
    {
        var result = new double[sequences.Count];
        // Sequences beyond the model's positions need a longer table, which with LongRoPE has other frequencies too.
        foreach (var alike in sequences.Index().GroupBy(s => LengthOf(s.Item) > model.Config.MaxPositionEmbeddings))
        {
            var reader = alike.Key ? new DecoderModel(model.Weights, model.Adapter, model.Kernels, alike.Max(s => LengthOf(s.Item)))
                : model;
            foreach (var ((i, _), sum) in alike.Zip(Sums(reader, [.. alike.Select(s => s.Item)])))
                result[i] = sum;
        }
        return result;
    }

    private static int LengthOf(ResponseSequence sequence) => sequence.Prompt.Length + sequence.Response.Length;

    private double[] Sums(DecoderModel model, List<ResponseSequence> sequences)
    {
        var (lengths, result) = (sequences.ConvertAll(LengthOf), new double[sequences.Count]);
        var shares = WorkShares.Balance(lengths, Workers.Count);
        Workers.Run(worker =>
        {
            foreach (var batch in WorkShares.Batches(shares[worker], i => lengths[i], options.MaxForwardTokens))
            {
                using var scope = Ops.Scope();
                var responses = new ResponseBatch([.. batch.Select(i => (sequences[i].Prompt, sequences[i].Response))]);
                var hidden = model.Predicting(responses.Batch);
                var sums = responses.Sums(TokenLogProbs.Forward(model, hidden, responses.Rows, responses.Targets));
                foreach (var (i, sum) in batch.Zip(sums))
                    result[i] = sum;
            }
        });
        return result;
    }

    /// <summary>Runs what is to run alone, once what was made from weights that it may change is forgotten.</summary>
    public void RunAlone(ExclusiveWork work)
    {
        try
        {
            if (!work.OnlyReads)
            {
                store.ReleasePacked();
                store.Prefixes?.Clear();
            }
            using var scope = Ops.Scope();
            work.Run();
        }
#pragma warning disable CA1031 // Whoever asked for it gets the failure.
        catch (Exception e)
#pragma warning restore CA1031
        {
            work.Fail(Told(e, work.Kind, work.Model));
        }
        store.Prefixes?.KeepOnlyFor(store.Models.Select(hosted => hosted.Model.Config));
    }

    /// <summary>Ends the workers.</summary>
    public void Dispose() => Workers.Dispose();

    private IEnumerable<Lane> LanesOf(int worker) => store.Models.SelectMany(model => model.LanesOf(worker)).Distinct();

    private HashSet<string> SmallCallers()
    {
        var loads = Jobs.Select(job => job.Request)
            .AggregateBy(request => request.Caller, 0L, (samples, request) => samples + request.Seeds.Count).ToList();
        var largest = loads.Max(load => (long?)load.Value);
        return [.. loads.Where(load => load.Value * SmallShare <= largest).Select(load => load.Key)];
    }

    // Prompts are read in pieces while somebody waits for a reply, and in short ones while a reply is being written.
    private int? PieceTokens()
    {
        var watched = Jobs.Where(job => job.Request.Watcher is not null && !job.IsAbandoned).ToList();
        if (watched.Count == 0)
            return null;
        return watched.Exists(job => job.HasDrawn) ? ShortPiece : LongPiece;
    }

    // Spare places let callers in where a batch has taken all others. Returns the number of tokens sampled.
    private long Advance(IReadOnlySet<string>? callers, int spare)
    {
        var (started, sampled) = (time.GetTimestamp(), new long[Workers.Count]);
        var maxActive = (int)Math.Min((long)options.MaxActiveSequences + spare, int.MaxValue);
        var piece = PieceTokens();
        void Work(int worker)
        {
            foreach (var lane in LanesOf(worker))
                sampled[worker] += lane.Run(callers is null ? _sliceTokens : options.SliceTokens, maxActive,
                    (e, policy) => Told(e, WorkKind.Sampling, policy.Id), callers, piece);
        }
        int[] rows = [.. store.Models.SelectMany(model => model.Lanes).Select(lane => lane.Active > 0 ? lane.Active : lane.Load)];
        if (Workers.Count > 1 && Array.TrueForAll(rows, count => count <= ProductTeam.FewRows))
            Team.Run(Work, rows.Count(count => count > 0));
        else
            Workers.Run(Work);
        Simulate(options.SimulatedSpeed, sampled.Sum(), started);
        meter.AddSampled(sampled.Sum());
        return sampled.Sum();
    }

    // Probes and log-probabilities for training need exact products, and hidden states that the cache does not have.
    private void Read<TItem, TResult>(List<ReadWork<TItem, TResult>> work, Func<TItem, int[]> ids,
        Func<DecoderModel, IReadOnlyList<TItem>, CachedPrefixes?, TResult[]> read, Func<HostedModel, DecoderModel>? exact = null)
    {
        foreach (var cancelled in work.Where(w => w.Cancellation.IsCancellationRequested))
            cancelled.Completion.TrySetCanceled(cancelled.Cancellation);
        try
        {
            var items = work.SelectMany(w => w.Items).ToList();
            ReadOnlyMemory<int>[] sequences = [.. items.Select(i => (ReadOnlyMemory<int>)ids(i))];
            var (hosted, order) = (store.Find(work[0].Model), new PrefixOrder(sequences));
            var model = exact?.Invoke(hosted) ?? hosted.Inference;
            var prefixes = exact is null && store.Prefixes?.Of(hosted.Model.Config) is { } cache
                ? new CachedPrefixes(cache, cache.Place(model, sequences, order)) : null;
            var results = ReadShared(model, items, prefixes is null ? order : order.With(prefixes.Of), prefixes, read);
            meter.AddJudged(items.Count, order.Lengths.Sum());
            var at = 0;
            foreach (var w in work)
            {
                w.Completion.TrySetResult(results[at..(at + w.Items.Count)]);
                at += w.Items.Count;
            }
        }
#pragma warning disable CA1031 // Whoever asked for the readings gets the failure.
        catch (Exception e)
#pragma warning restore CA1031
        {
            store.Prefixes?.Release(); // some of what was placed may not have been computed
            var told = Told(e, WorkKind.Judging, work[0].Model);
            work.ForEach(w => w.Fail(told));
        }
    }

    private TResult[] ReadShared<TItem, TResult>(DecoderModel model, List<TItem> items, PrefixOrder order, CachedPrefixes? prefixes,
        Func<DecoderModel, IReadOnlyList<TItem>, CachedPrefixes?, TResult[]> read)
    {
        var results = new TResult[items.Count];
        var shares = WorkShares.Balance(order, Workers.Count);
        Workers.Run(worker =>
        {
            foreach (var batch in WorkShares.Batches(order, shares[worker], options.MaxForwardTokens))
            {
                using var scope = Ops.Scope();
                var indices = order.Items[batch];
                var held = prefixes is null ? null : new CachedPrefixes(prefixes.Cache, Array.ConvertAll(indices, i => prefixes.Of[i]));
                foreach (var (i, result) in indices.Zip(read(model, Array.ConvertAll(indices, i => items[i]), held)))
                    results[i] = result;
            }
        });
        return results;
    }

    private void Simulate(double? speed, long tokens, long started)
    {
        if (speed is not { } perSecond)
            return;
        var left = TimeSpan.FromSeconds(tokens / perSecond) - time.GetElapsedTime(started);
        // A real device shows progress while it works. One long wait would count as a hang, and end the silo.
        for (; left > TimeSpan.Zero; left -= LongestWait)
        {
            Task.Delay(left < LongestWait ? left : LongestWait, time).Wait();
            Progress.Advance();
        }
    }

    // Whoever asked for a piece of work gets its failure, and the host goes on.
    private Exception Told(Exception failure, WorkKind kind, string model)
    {
        if (DeviceFailedException.Of(failure, options.Name) is not { } failed)
            return HostMemory.Told(failure, options.Name, kind, model);
        meter.Failure = failed.Message;
        return failed;
    }
}
