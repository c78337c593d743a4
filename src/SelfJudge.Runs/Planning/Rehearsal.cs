using SelfJudge.Modeling.Hosting;
using SelfJudge.Modeling.Sampling;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Randomness;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Judging;
using SelfJudge.Runs.Models;
using SelfJudge.Runs.Stages;

namespace SelfJudge.Runs.Planning;

/// <summary>Does the parts of a step only to time them: whole for <see cref="DryRun"/>, in small batches for <see cref="RunSpeeds"/>.
/// </summary>
internal sealed class Rehearsal(Recipe recipe, ModelHost host, CancellationToken cancellation)
{
    public const string Run = "plan";

    /// <summary>The id of the model that the run starts from.</summary>
    public static string Start { get; } = RunModels.IdOf(Run, null);

    public Task Load() => host.LoadAsync(Start, RunModels.Chain(Run, recipe, new RunFolder("."), null).Single().ToSource(), cancellation);

    public SamplePrompt Prompt(IReadOnlyList<Turn> turns, int place, int samples) =>
        new(host.EncoderOf(Start).EncodePrompt(turns, recipe.Sampling.MaxNewTokens),
            [.. Enumerable.Range(0, samples).Select(s => Seeds.Derive((ulong)place, s))], recipe.Sampling);

    public Task Judge(StageRecipe stage, string model, IEnumerable<PairToJudge> pairs) =>
        HostJudge.Verdicts(host, model, [.. pairs], [.. recipe.TemplatesOf(stage).Select(JudgeTemplate.ByName)], null, cancellation);

    public Task<IPolicyTraining> Open(StageRecipe stage, string from) =>
        host.OpenTrainingAsync(StageSpec.Of(Run, recipe, stage, from), cancellation);
}
