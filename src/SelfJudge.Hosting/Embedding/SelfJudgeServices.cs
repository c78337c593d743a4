using Microsoft.Extensions.AI;
using Microsoft.Extensions.AI.Evaluation;
using Microsoft.Extensions.DependencyInjection.Extensions;
using SelfJudge.Answering.Replies;
using SelfJudge.Hosting;
using SelfJudge.Preferences.Judging;

// By convention, so that a program needs no further using directive.
#pragma warning disable IDE0130
namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Gives a .NET program a model that answers and judges.</summary>
public static class SelfJudgeServices
{
    /// <summary>
    /// Registers a model as an <see cref="IChatClient"/>, and its judge as an <see cref="IPairJudge"/> and an <see cref="IEvaluator"/>. The
    /// first request loads the model.
    /// </summary>
    /// <param name="model">A run, a model folder, an adapter folder or a name on the Hugging Face hub.</param>
    public static IServiceCollection AddSelfJudge(this IServiceCollection services, string model,
        Action<SelfJudgeOptions>? configure = null)
    {
        var options = new SelfJudgeOptions();
        configure?.Invoke(options);
        ArgumentOutOfRangeException.ThrowIfLessThan(options.Samples, 1);
        if (options is { Gateway: not null, Store: not null })
            throw new ArgumentException("name the cluster either by Gateway or by Store", nameof(configure));
#pragma warning disable RS0030 // Where nobody has registered another, the time is the system's.
        services.TryAddSingleton(TimeProvider.System);
#pragma warning restore RS0030
        // The key keeps several models of one program apart.
        var key = new object();
        ProgramModel Own(IServiceProvider provider) => provider.GetRequiredKeyedService<ProgramModel>(key);
        return services.AddKeyedSingleton(key, (provider, _) => new ProgramModel(model, options,
            provider.GetRequiredService<TimeProvider>()))
            .AddSingleton<IChatClient>(provider => new ModelChatClient(Own(provider).Open, model, options.Samples))
            .AddSingleton<IPairJudge>(Own)
            .AddSingleton<IEvaluator>(provider => new PairJudgeEvaluator(Own(provider)));
    }
}
