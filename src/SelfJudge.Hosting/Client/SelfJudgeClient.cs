using System.Collections.Concurrent;
using SelfJudge.Answering;
using SelfJudge.Answering.Answers;
using SelfJudge.Answering.Models;
using SelfJudge.CommandLine;
using SelfJudge.Hosting.Aligning;
using SelfJudge.Hosting.Recipes;
using SelfJudge.Hosting.Sessions;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Continuing;
using SelfJudge.Runs.Folders;

namespace SelfJudge.Hosting;

/// <summary>
/// Aligns models and lets them learn from batches, in this process or on a cluster. It prints nothing, and throws a
/// <see cref="UserError"/> with the console's message. A token cancels its own call; <see cref="RunHandle"/> stops a
/// run.
/// </summary>
public sealed class SelfJudgeClient : IAsyncDisposable
{
    private readonly ConcurrentQueue<RunHandle> _runs = [];
    private readonly ClusterAddress? _cluster;
    private readonly DeviceChoice _device;
    private readonly bool _isVerbose;
    private volatile bool _isDisposed;

    internal SelfJudgeClient(ClusterAddress? cluster, DeviceChoice device, bool isVerbose = false)
    {
        _cluster = cluster;
        _device = device;
        _isVerbose = isVerbose;
    }

    /// <summary>A client whose runs train in this process. Each gets a silo, which ends with it.</summary>
    /// <param name="device">cpu (the default), cuda:0 and so on.</param>
    /// <param name="workers">Threads of a CPU. The default is one for each core.</param>
    public static Task<SelfJudgeClient> StartAsync(string? device = null, WeightDtype dtype = WeightDtype.Auto,
        int? workers = null, CancellationToken cancellation = default) => LibraryCall.Run(() =>
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(workers ?? 1, 1, nameof(workers));
        var chosen = DeviceChoice.Of(device, $"{dtype}".ToLowerInvariant(), workers);
        return Task.FromResult(new SelfJudgeClient(null, chosen));
    }, null, cancellation);

    /// <summary>A client whose runs train on a cluster, and go on there when this program ends.</summary>
    /// <param name="cluster">As for <c>--cluster</c>: local, a gateway's HOST:PORT, or the address of a store.</param>
    /// <param name="tls">Null uses this user's secret on this machine.</param>
    public static Task<SelfJudgeClient> ConnectAsync(string cluster = "local", TlsFiles? tls = null,
        CancellationToken cancellation = default) => LibraryCall.Run(async () =>
    {
        var address = ClusterAddress.Named(cluster, tls);
        await using var trial = await Session.Connect(address);
        return new SelfJudgeClient(address, DeviceChoice.Default);
    }, null, cancellation).WaitAsync(cancellation);

    /// <summary>The recipe that <see cref="AlignAsync"/> would run. It trains nothing.</summary>
    public Task<Recipe> PlanAsync(AlignOptions options, IProgress<RunUpdate>? progress = null,
        CancellationToken cancellation = default) => LibraryCall.Run(() =>
    {
        var machine = new PlanMachine(RunPreflight.TargetOf(_device));
        return new Alignment(options, _cluster, machine).Plan(cancellation);
    }, progress, cancellation);

    /// <summary>Plans a run and starts it, as <c>selfjudge align</c> does.</summary>
    public Task<RunHandle> AlignAsync(AlignOptions options, IProgress<RunUpdate>? progress = null,
        CancellationToken cancellation = default) => Followed(async () =>
    {
        CheckOutput(options.Output);
        var recipe = await PlanAsync(options, progress, cancellation);
        cancellation.ThrowIfCancellationRequested();
        return await Start(recipe, RunNames.New(options.Output, recipe.Name));
    }, progress, cancellation);

    /// <summary>Starts a recipe, such as a plan that was changed.</summary>
    /// <param name="output">The run's folder. The default is a new folder under runs/.</param>
    public Task<RunHandle> TrainAsync(Recipe recipe, string? output = null, IProgress<RunUpdate>? progress = null,
        CancellationToken cancellation = default) => Followed(() =>
    {
        CheckOutput(output);
        var resolved = RunRecipe.Checked(RecipeFile.With(recipe, recipe.Name, [])).Recipe;
        return Start(resolved, RunNames.New(output, recipe.Name));
    }, progress, cancellation);

    /// <summary>Goes on with a run that was stopped, from its last checkpoint.</summary>
    public Task<RunHandle> ResumeAsync(string run, IProgress<RunUpdate>? progress = null,
        CancellationToken cancellation = default) => Followed(() =>
    {
        var folder = RunNames.Find(run);
        if (File.Exists(folder.Result))
            throw new UserError($"run {folder.Name} is completed");
        return _cluster is null && RunHolder.Of(folder) is { IsCluster: true }
            ? throw new UserError($"run {folder.Name} is in a cluster: resume it there")
            : Start(folder.LoadRecipe(), folder);
    }, progress, cancellation);

    /// <summary>Starts a batch that continues a run, as <c>submit --learn</c> does. It waits for that run.</summary>
    public Task<RunHandle> LearnAsync(string run, LearnOptions options, IProgress<RunUpdate>? progress = null,
        CancellationToken cancellation = default) =>
        Followed(() => StartBatch(run, options, cancellation), progress, cancellation);

    /// <inheritdoc cref="LearnAsync(string, LearnOptions, IProgress{RunUpdate}, CancellationToken)"/>
    public Task<RunHandle> LearnAsync(RunHandle run, LearnOptions options, IProgress<RunUpdate>? progress = null,
        CancellationToken cancellation = default) => LearnAsync(run.Folder, options, progress, cancellation);

    /// <summary>Stops the runs in this process after their current step. Runs on a cluster go on.</summary>
    public async ValueTask DisposeAsync()
    {
        _isDisposed = true;
        await Task.WhenAll(_runs.Select(run => run.Leave())).ConfigureAwait(false);
    }

    /// <exception cref="UserError">A new run cannot be written there.</exception>
    internal static void CheckOutput(string? output)
    {
        _ = OutputPlace.Folder(output ?? RunNames.Root);
        RunNames.CheckNew(output);
    }

    internal LazySession OpenLazily() => new(_cluster, _device, _isVerbose);

    /// <summary>Starts a run or goes on with it. The caller follows it.</summary>
    internal Task<StartedRun> Start(Recipe recipe, RunFolder folder)
    {
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        // A run that has begun may be finished anywhere.
        if (!File.Exists(folder.Recipe))
            CheckCanServe(recipe.ServeAs);
        return StartedRun.Start(recipe, folder, _cluster, _device, _isVerbose);
    }

    internal async Task<StartedRun> StartBatch(string model, LearnOptions options, CancellationToken cancellation)
    {
        var run = RunNames.TryFind(model)
            ?? throw (Path.Exists(model) ? LearningBatch.NoJudge(model) : NamedModel.Unknown(model, "--model"));
        CheckCanServe(options.ServeAs);
        ContinuedRecipe.CheckCanWait(run, _cluster);
        if (options.Output == "")
            throw new UserError("--learn: name a new folder");
        if (File.Exists(new RunFolder(options.Output).Recipe))
            throw new UserError($"--learn '{options.Output}': that run exists, so name a new folder. 'watch' follows "
                + "a run, and 'resume' goes on with one that has stopped");
        var earlier = new Continuation(run);
        var folder = RunNames.New(options.Output, "");
        using var prompts = await PromptFile.Open(options.Prompts, options.Columns, cancellation);
        var choices = new LearningChoices(options.Samples, options.Kl, options.Sampling, options.Seed,
            options.LearningRate, options.Yardstick, options.ServeAs, options.Recall);
        return await new SheetLearning(earlier, folder, prompts, choices, Check).Start(recipe => Start(recipe, folder));

        void Check(Recipe recipe)
        {
            cancellation.ThrowIfCancellationRequested();
            ClusterGraders.Check(recipe.Judge.Graders, _cluster);
            foreach (var line in recipe.Batch is null ? [] : earlier.Describe(recipe))
                Notes.Say(line);
        }
    }

    private void CheckCanServe(string? name)
    {
        if (name is not null && _cluster is null)
            throw new UserError($"only a cluster can serve the model as {name}: add --detach or --cluster");
    }

    private Task<RunHandle> Followed(Func<Task<StartedRun>> start, IProgress<RunUpdate>? progress,
        CancellationToken cancellation) => LibraryCall.Run(async () =>
    {
        var run = new RunHandle(await start(), progress);
        _runs.Enqueue(run);
        return run;
    }, progress, cancellation);
}
