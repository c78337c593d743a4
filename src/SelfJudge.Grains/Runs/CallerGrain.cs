using SelfJudge.Abstractions;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Folders;

namespace SelfJudge.Grains.Runs;

/// <summary>
/// Represents a caller who starts runs over HTTP. Its key is the caller's name, and it knows which running runs belong to them.
/// </summary>
[Alias("sj.ICallerGrain")]
public interface ICallerGrain : IGrainWithStringKey
{
    /// <summary>Starts or resumes a run, and returns its id.</summary>
    /// <exception cref="UnauthorizedAccessException">The run exceeds the caller's quota, or belongs to someone else.</exception>
    /// <exception cref="RecipeException">The recipe is wrong, or does not say how many prompts it takes.</exception>
    [Alias("Start")]
    Task<string> Start(RunRequest request, CallerQuota quota);

    /// <summary>Whether this caller started the given run and it is under way.</summary>
    [Alias("Has")]
    Task<bool> Has(string run);
}

/// <summary>Limits what a caller's runs may use at once; null means no limit.</summary>
/// <param name="Prompts">How many prompts all runs of the caller together may answer at once.</param>
[GenerateSerializer, Immutable, Alias("sj.CallerQuota")]
public sealed record CallerQuota([property: Id(0)] int? Runs, [property: Id(1)] int? Prompts);

/// <summary>Handles one call at a time, so that two calls cannot both take the last of the quota.</summary>
[GrainType("caller")]
public sealed class CallerGrain([PersistentState("caller")] IPersistentState<CallerState> state, TimeProvider time) : Grain, ICallerGrain
{
    private const int Attempts = 10;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    public async Task<string> Start(RunRequest request, CallerQuota quota)
    {
        var run = RunId.Of(request.Folder);
        var mine = state.State.UnderWay;
        foreach (var known in mine.Keys.ToList())
            if (!await IsUnderWay(known))
                mine.Remove(known);
        var prompts = RequestedRecipes.Check(request).PromptsAtOnce;
        if (!mine.ContainsKey(run))
        {
            if (await IsUnderWay(run))
                throw new ForbiddenException($"run {run} is under way, and somebody else has begun it");
            if (mine.Count >= quota.Runs)
                throw new ForbiddenException($"{this.GetPrimaryKeyString()} has reached the limit of {quota.Runs} concurrent "
                    + $"runs: {string.Join(", ", mine.Keys)}");
            if (quota.Prompts is { } most)
            {
                var told = $"{this.GetPrimaryKeyString()} may have {most} prompts under way at once";
                var wanted = mine.Values.Sum() + (prompts
                    ?? throw new RecipeException($"recipe: evaluation.prompts: must be 1 or more, since {told}"));
                if (wanted > most)
                    throw new ForbiddenException($"{told}, and with this run would have {wanted}");
            }
        }
        // Write the owner first: a run must not be under way without an owner who can cancel it.
        var isNew = mine.TryAdd(run, prompts ?? 0);
        await state.WriteOrDeactivate(this);
        try
        {
            await Begin(GrainFactory.GetGrain<IRunGrain>(run), request);
        }
        // If only the reply was lost, the run may have started.
        catch (Exception e) when (isNew && e is not (TimeoutException or OrleansException))
        {
            mine.Remove(run);
            await state.WriteOrDeactivate(this);
            throw;
        }
        return run;
    }

    // The run may move to another silo first.
    private async Task Begin(IRunGrain run, RunRequest request)
    {
        for (var attempt = 1; ; attempt++)
            try
            {
                await run.Start(request);
                return;
            }
            catch (SiloUnavailableException) when (attempt < Attempts)
            {
                await Task.Delay(Pause, time);
            }
    }

    public Task<bool> Has(string run) => Task.FromResult(state.State.UnderWay.ContainsKey(run));

    private async Task<bool> IsUnderWay(string run) =>
        (await GrainFactory.GetGrain<IRunGrain>(run).GetStatus()).State is RunState.Running or RunState.Cancelling;
}

/// <summary>The state that outlives the activation.</summary>
[GenerateSerializer, Alias("sj.CallerState")]
public sealed class CallerState
{
    /// <summary>The caller's runs, each with the largest number of prompts that it has under way at once.</summary>
    [Id(1)]
    public Dictionary<string, int> UnderWay { get; set; } = [];
}
