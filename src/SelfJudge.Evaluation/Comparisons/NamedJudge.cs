using SelfJudge.Answering;
using SelfJudge.Answering.Models;
using SelfJudge.Answering.Replies;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Judging;

namespace SelfJudge.Evaluation.Comparisons;

/// <summary>A judge as the user names it: the built-in world's oracle, a chat endpoint, or a model of ours.</summary>
/// <param name="Templates">By name, or the absolute paths of their files; none for the oracle.</param>
internal sealed record NamedJudge(string Name, IReadOnlyList<string> Templates, JudgeSource Source)
{
    /// <summary>Set if the judge is graders, which a silo runs.</summary>
    public SubmittedModel? Graders { get; private init; }

    /// <summary>Set if the judge is a model of ours.</summary>
    public SubmittedModel? Model { get; init; }

    public static NamedJudge Of(IReadOnlyList<GraderRecipe> graders)
    {
        var graded = SubmittedModel.Of(graders);
        return new NamedJudge(graded.JudgeId, [], new JudgeSource(graded.JudgeId, [])) { Graders = graded };
    }

    /// <param name="named">oracle, an http(s) address, a run, or a model folder.</param>
    /// <exception cref="UserError">There is no such model or template, or something does not go with the judge named.</exception>
    public static NamedJudge Resolve(string named, string? model, string? keyVariable, IReadOnlyList<string> templates,
        string? dialogueTemplate = null, JudgeChoice? choice = null)
    {
        var judge = JudgeRef.ParseOption(named, new JudgeEndpoint { Model = model ?? "", KeyEnv = keyVariable });
        if (judge is not JudgeRef.Endpoint && (model ?? keyVariable) is not null)
            throw new UserError($"{(model is null ? "--judge-key-env" : "--judge-model")} belongs to a judge of the form https://HOST/v1, "
                + $"and --judge is {named}");
        choice ??= new JudgeChoice();
        if (judge is not JudgeRef.Folder && choice != new JudgeChoice())
            throw new UserError("--judge-form, --probe, --reader and --relevance go with a judge that is a run or a model folder");
        if (judge is JudgeRef.Oracle or JudgeRef.Registered)
            return templates.Count == 0 ? OfKind(judge)
                : throw new UserError($"--judge-template: {(judge is JudgeRef.Oracle ? "the oracle" : judge.Name)} has no templates");
        templates = [.. templates.Select(t => NamedTemplates.ParseJudgeTemplate(t, "--judge-template"))];
        if (judge is JudgeRef.Endpoint { At: var endpoint })
            return OfEndpoint(templates.Count > 0 ? endpoint with { Templates = templates } : endpoint);
        var submitted = NamedModel.Resolve(named, dialogueTemplate, null, option: "--judge");
        if (PointwiseTemplates.FindProblem(templates, null) is { } mixed)
            throw new UserError($"--judge-template: {mixed}");
        var own = choice.AppliedTo(templates.Count > 0 ? new SubmittedModel(submitted.Name, submitted.Chain, templates, new())
            : new SubmittedModel(submitted.Name, submitted.Chain, submitted.JudgeTemplates, new())
            { Probe = submitted.Probe, Card = submitted.Card });
        return new NamedJudge(own.Name, own.Weights() is { } fitted ? [fitted.Form.Name()]
            : own.JudgeTemplates, JudgeCatalog.OfModels(own.Chain))
        {
            Model = own,
        };
    }

    /// <summary>What is to be said of its independence; null where there is nothing.</summary>
    public string? NoteOn(ComparedPolicy a, ComparedPolicy b)
    {
        var judged = new[] { ("A", a), ("B", b) }.Where(p =>
            p.Item2.Model is { } policy && policy.Chain.Any(c => Source.Models.Any(j => j.Folder is not null && j.Folder == c.Folder)))
                .Select(p => p.Item1).ToList();
        return judged.Count == 0 ? null : $"the judge shares weights with {string.Join(" and ", judged)}; not independent";
    }

    /// <summary>Makes it ready to judge. The result may be disposable.</summary>
    /// <param name="grains">Is called only for graders and for a model of ours.</param>
    public async Task<IPairJudge> Open(Func<Task<IGrainFactory>> grains)
    {
        if (Graders is null && JudgeCatalog.OpenExternal(Source) is { } external)
            return external;
        var model = new ModelClient(await grains(), Graders ?? Model!);
        await model.Open();
        return model;
    }

    // Opening it once refuses a wrong kind or argument before any answers are drawn.
    private static NamedJudge OfKind(JudgeRef judge)
    {
        var source = judge is JudgeRef.Oracle ? JudgeSource.Oracle : new JudgeSource(judge.Name, []);
        (JudgeCatalog.OpenExternal(source) as IDisposable)?.Dispose();
        return new NamedJudge(judge.Name, [], source);
    }

    private static NamedJudge OfEndpoint(JudgeEndpoint endpoint)
    {
        // The address is looked at first: one that may hold a secret is not repeated.
        if (endpoint.FindAddressProblem() is { } unusable)
            throw new UserError($"--judge: {unusable}");
        if (string.IsNullOrWhiteSpace(endpoint.Model))
            throw new UserError($"--judge {endpoint.Address}: name the model that is to judge there with --judge-model");
        if (endpoint.FindProblem() is { } problem)
            throw new UserError($"--judge: {problem}");
        if (endpoint.KeyEnv is { } keyVariable && string.IsNullOrWhiteSpace(Environment.GetEnvironmentVariable(keyVariable)))
            throw new UserError($"--judge-key-env {keyVariable}: there is no such environment variable, or it is empty");
        return new NamedJudge($"{endpoint.Model} at {endpoint.Address}", endpoint.Templates,
            new JudgeSource(endpoint.Address, [], endpoint));
    }
}
