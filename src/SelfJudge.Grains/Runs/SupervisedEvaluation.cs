using SelfJudge.Abstractions;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Grains.Runs;

/// <summary>Measures a run of plain SFT on single answers, which has no judge to compare its model.</summary>
internal sealed class SupervisedEvaluation(Recipe recipe, ModelAnswers models, IGrainFactory grains,
    CancellationToken cancellation)
{
    private const int MostMeasured = 200, AtOnce = 8;

    /// <summary>Null for any other run.</summary>
    public async Task<SupervisedResult?> Run(TrainingData data)
    {
        if (recipe is not { Evaluation: null, Stages: [{ Spec.OnlyImitates: true } stage] }
            || data is not FileTrainingData { Pairs.Count: 0 } files)
            return null;
        var answers = files.HeldOutAnswers.Where(example => example.ChosenCalls is null).Take(MostMeasured)
            .Select(example => new GivenResponse(example.Prompt, example.Chosen)).ToList();
        var systems = data.Answers.Select(e => e.Prompt is [{ Role: Role.System } first, ..] ? first.Content : null);
        var common = systems.Distinct().Take(2).ToList() is [var only] ? only : null;
        return answers.Count == 0 ? null : new(answers.Count,
            await LossOf(EvaluationRecipe.Start, answers), await LossOf(stage.Name, answers), common);
    }

    private async Task<double> LossOf(string model, List<GivenResponse> answers)
    {
        var (host, id) = (await models.Load(model))[0];
        var replica = grains.GetGrain<IPolicyReplicaGrain>(host);
        List<ResponseLogProb> read = [];
        foreach (var some in answers.Chunk(AtOnce))
            read.AddRange((await replica.LogProbs(new(id, some, Verbatim: false), cancellation)).Responses);
        return -read.Sum(answer => answer.LogProb) / Math.Max(1, read.Sum(answer => answer.Tokens));
    }
}
