using SelfJudge.Abstractions;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Models;

namespace SelfJudge.Runs.Judging;

/// <summary>Describes a judge: either an external one, or models on a model host.</summary>
/// <param name="Id">Its id in requests to a model host.</param>
/// <param name="Models">The models that a host loads for it, in order, with the judge last. Empty if the judge is not a model or is already
/// loaded.</param>
public sealed record JudgeSource(string Id, IReadOnlyList<ModelReference> Models, JudgeEndpoint? Endpoint = null)
{
    public static JudgeSource Oracle { get; } = new(JudgeRef.Oracle.Word, []);

    public bool IsModel => External is null;

    /// <summary>The judge, if it is of a <see cref="JudgeKind"/>; null if it is a model.</summary>
    public JudgeRef? External => this switch
    {
        { Endpoint: { } endpoint } => new JudgeRef.Endpoint(endpoint),
        { Id: JudgeRef.Oracle.Word } => new JudgeRef.Oracle(),
        { Models.Count: 0 } => JudgeRef.Registered.Parse(Id),
        _ => null,
    };
}

/// <summary>Opens judges: in training, evaluation, comparison and dry run alike.</summary>
public static class JudgeCatalog
{
    /// <summary>Resolves a judge that a run's recipe names.</summary>
    /// <param name="policy">The id of the model in training, where there is one.</param>
    /// <exception cref="CheckpointException">The judge is an adapter that does not name its base model.</exception>
    public static JudgeSource Of(JudgeRef judge, string runId, Recipe recipe, RunFolder folder, string? policy = null) => judge switch
    {
        JudgeRef.Oracle => JudgeSource.Oracle,
        JudgeRef.Endpoint { At: var endpoint } => new JudgeSource($"{runId}/endpoints/{endpoint.Name}", [], endpoint),
        JudgeRef.Policy => new JudgeSource(policy ?? throw new ArgumentException("no policy is in training that could judge"), []),
        JudgeRef.Folder { Path: var path } => OfModels(FolderChain(runId, recipe, folder, path)),
        JudgeRef.Stage { Of: var stage } => OfModels(RunModels.Chain(runId, recipe, folder, stage)),
        JudgeRef.Start => OfModels(RunModels.Chain(runId, recipe, folder, null)),
        _ => new JudgeSource(judge.Name, []),
    };

    /// <summary>Makes a judge of the last model of a chain; the others are its base.</summary>
    public static JudgeSource OfModels(IReadOnlyList<ModelReference> chain) => new(chain[^1].Id, chain);

    /// <summary>Opens an external judge of a built-in kind; null if the judge is a model.</summary>
    /// <exception cref="ChatEndpointException">The environment variable of an endpoint's key is not set.</exception>
    public static IPairJudge? OpenExternal(JudgeSource source) =>
        source.External is { } judge ? SinglePairJudge.Of(JudgeKind.Of(judge, JudgeKind.BuiltIn).Open(judge)) : null;

    /// <summary>Makes a judge ready to be asked by its id on this process's host. Returns the id.</summary>
    public static async Task<string> Open(JudgeSource source, IModelHost host, ChatJudges externals, Recipe recipe)
    {
        if (source.External is { } judge)
            externals.Open(source.Id, judge);
        await RunModels.Load(host, source.Models, recipe);
        return source.Id;
    }

    // The ids begin with the run's id, so that these models are freed with the run's own.
    private static IReadOnlyList<ModelReference> FolderChain(string runId, Recipe recipe, RunFolder run, string folder)
    {
        string IdOf(string path) => $"{runId}/named/{RecipePaths.Absolute(path)}";
        ModelReference Model(string path, string? on) =>
            new(IdOf(path), path, null, on, recipe.Model.DialogueTemplate, Date: RunModels.Began(run)) { Revision = recipe.Revision };
        if (!AdapterFolder.IsAdapter(folder))
            return [Model(folder, null)];
        var under = AdapterFolder.ReadConfig(folder).BaseModel
            ?? throw new CheckpointException($"the adapter in {folder} does not say what it stands on: write "
                + "base_model_name_or_path into its adapter_config.json");
        return [Model(under, null), Model(folder, IdOf(under))];
    }
}
