using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Orleans.Configuration;
using Orleans.Placement;
using SelfJudge.Abstractions;
using SelfJudge.Answering.Graders;
using SelfJudge.Grains.Monitoring;
using SelfJudge.Grains.Placement;
using SelfJudge.Grains.Prompts;
using SelfJudge.Grains.Runs;
using SelfJudge.Grains.Training;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Graders;
using SelfJudge.Runs.Judging;
using SelfJudge.Runs.Logs;
using SelfJudge.Runs.Models;
using SelfJudge.Runs.Stages;

namespace SelfJudge.Hosting;

/// <summary>Extension methods that configure a silo to host the SelfJudge grains.</summary>
public static class SelfJudgeSiloExtensions
{
    // A read of the queue waits until there is something; this is how soon the next one follows one that found nothing.
    private static readonly TimeSpan StreamPollPeriod = TimeSpan.FromMilliseconds(1);

    // Outside training every prompt is a grain of its own, and is never called again. For each the directory's cache would keep a
    // third of a kilobyte, a million times by default; this is room for those that are called at once.
    private const int DirectoryCacheSize = 10_000;

    // What has been delivered stays in the stream's cache, half an hour by default: hundreds of megabytes of a run whose steps are
    // quick. A trainer that is later than this is sent again what it has missed.
    private static readonly TimeSpan StreamCachePeriod = TimeSpan.FromSeconds(10);

    // The prompts of a step hand over together; so many of them reach the trainer in one call.
    private const int StreamDeliverySize = 128;

    private static readonly string[] TakenKinds = [.. JudgeKind.BuiltIn.Select(kind => kind.Name), GraderSum.Kind];

    /// <summary>Lets recipes name judges of another kind, as <c>KIND:ARGUMENT</c>. Every silo of the cluster must register it.</summary>
    public static ISiloBuilder AddJudge(this ISiloBuilder silo, JudgeKind kind)
    {
        silo.Services.AddJudge(kind);
        return silo;
    }

    /// <inheritdoc cref="AddJudge(ISiloBuilder, JudgeKind)"/>
    /// <exception cref="ArgumentException">The kind's name is not valid in a recipe, or belongs to a built-in kind.</exception>
    public static IServiceCollection AddJudge(this IServiceCollection services, JudgeKind kind) =>
        JudgeRef.Registered.Parse($"{kind.Name}:x")?.Of == kind.Name && !TakenKinds.Contains(kind.Name)
            ? services.AddSingleton(kind)
            : throw new ArgumentException($"'{kind.Name}' cannot name a kind of judge: take two or more lower-case letters, digits and "
                + $"hyphens, other than {string.Join(", ", TakenKinds)}", nameof(kind));

    /// <summary>Lets recipes and consoles name a grader. Every silo of the cluster must register it.</summary>
    /// <exception cref="ArgumentException">The name is not valid in a recipe.</exception>
    public static ISiloBuilder AddGrader(this ISiloBuilder silo, string name, IGrader grader)
    {
        if (!GraderRecipe.IsName(name))
            throw new ArgumentException($"'{name}' cannot name a grader: take letters, digits, _ and -", nameof(name));
        silo.Services.AddSingleton(_ => new RegisteredGrader(name, grader));
        return silo;
    }

    /// <summary>Registers a program, function, address or built-in check as a grader. It is opened when the silo starts.</summary>
    public static ISiloBuilder AddGrader(this ISiloBuilder silo, GraderRecipe grader)
    {
        silo.Services.AddSingleton(services =>
            new RegisteredGrader(grader.Name, GraderFactory.Open(grader, services.GetRequiredService<TimeProvider>()), grader));
        return silo;
    }

    /// <summary>Registers services, the triplet stream and placement. <paramref name="modelHost"/> is the name of the silo's model host,
    /// which the caller has registered; null where it has none.</summary>
    public static ISiloBuilder AddSelfJudgeGrains(this ISiloBuilder silo, string? modelHost)
    {
        if (modelHost is not null)
            silo.Services.PostConfigure<SiloOptions>(o => o.SiloName = ModelHostSilo.NameOf(modelHost));
        // A strategy takes on the settings of one grain type: a shared one would have those of whichever type came last.
        silo.Services.AddPlacementFilter<OnModelHostStrategy, OnModelHostDirector>(ServiceLifetime.Transient);
        silo.AddIncomingGrainCallFilter<DisplacedHostFilter>();
        silo.Services.AddSelfJudgeExceptions();
        silo.Services.AddSingleton<OpenCalls>().AddSingleton<IIncomingGrainCallFilter>(s => s.GetRequiredService<OpenCalls>());
        silo.AddGrainExtension<ISignsOfLife, SignsOfLife>();
        silo.Services.AddSingleton<DataCatalog>();
        silo.Services.AddSingleton<ChatJudges>().AddSingleton<JudgeKind, GraderKind>();
        silo.Services.AddSingleton(s => new FetchedModels(s.GetRequiredService<TimeProvider>()));
        silo.Services.AddSingleton(services => new RunInstruments(services.GetService<IModelHost>(), services.GetService<IMeterFactory>()));
        silo.Services.AddSingleton<GrainActivity>().AddSingleton<RecordStore>();
#pragma warning disable RS0030 // Where nobody has registered another, the silo's time is the system's.
        silo.Services.TryAddSingleton(TimeProvider.System);
#pragma warning restore RS0030
        silo.Services.TryAddSingleton(new RunGrainOptions());
        silo.Services.TryAddSingleton<SiloWatch>();
        silo.Services.TryAddSingleton(s => ActivatorUtilities.CreateInstance<StateWriter>(s,
            s.GetRequiredService<RunGrainOptions>().GoesOnByItself));
        silo.Services.TryAddSingleton(new PromptGrainOptions());
        silo.Services.TryAddSingleton(new TrainerGrainOptions());
        silo.AddPersistentStreams(TripletStream.Provider, TripletQueue.Of, stream =>
        {
            stream.Configure<HashRingStreamQueueMapperOptions>(queues => queues.Configure(o => o.TotalQueueCount = 1));
            stream.ConfigurePullingAgent(agent => agent.Configure(o =>
                (o.GetQueueMsgsTimerPeriod, o.BatchContainerBatchSize) = (StreamPollPeriod, StreamDeliverySize)));
            stream.Configure<StreamCacheEvictionOptions>(eviction =>
                eviction.Configure(o => (o.DataMinTimeInCache, o.DataMaxAgeInCache) = (StreamCachePeriod, StreamCachePeriod)));
            stream.ConfigureStreamPubSub(Orleans.Streams.StreamPubSubType.ImplicitOnly);
        });
        silo.Configure<GrainDirectoryOptions>(o => o.CacheSize = DirectoryCacheSize);
        return silo;
    }
}
