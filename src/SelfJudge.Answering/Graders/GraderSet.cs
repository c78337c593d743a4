using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Graders;

namespace SelfJudge.Answering.Graders;

/// <summary>Graders that a console asks itself, to find trouble before work is spent.</summary>
internal sealed class GraderSet(IReadOnlyList<GraderRecipe> graders) : IDisposable
{
    private readonly Dictionary<string, RegisteredGrader> _open = graders.ToDictionary(grader => grader.Name,
        grader => new RegisteredGrader(grader.Name, GraderFactory.Open(grader, TimeProvider.System)));

    /// <summary>Has each built-in grader read every prompt's row.</summary>
    /// <exception cref="GraderException">A row lacks what one of them needs. The message names the row.</exception>
    public static void CheckRows(IEnumerable<GraderRecipe> graders, IEnumerable<IReadOnlyList<Turn>> prompts)
    {
        foreach (var grader in graders.Where(grader => grader.Check is GraderCheck.Exact or GraderCheck.Number or GraderCheck.Ifeval))
        {
            var check = (CheckGrader)GraderFactory.Open(grader, TimeProvider.System);
            foreach (var prompt in prompts)
                try
                {
                    _ = check.For(prompt);
                }
                catch (GraderException e)
                {
                    throw new GraderException($"grader {grader.Name} {e.Message}");
                }
        }
    }

    public Task<GraderScores> Score(Candidates candidates, CancellationToken cancellation) =>
        GraderSum.Of(graders).Score(name => _open[name], candidates, cancellation);

    /// <summary>The seconds that a prompt takes when several are graded at once. The start of a program is not counted.</summary>
    public async Task<double> SecondsPerPrompt(IReadOnlyList<Turn> prompt, int samples, CancellationToken cancellation)
    {
        Task Ask(int round) => Score(new Candidates(prompt, [.. Enumerable.Range(round * samples, samples).Select(i => $"It is {i}.")])
        {
            Ids = new SampledIds([], [.. Enumerable.Range(0, samples).Select(i => new[] { i })]),
        }, cancellation);

        await Ask(0);
        var atOnce = graders.Where(grader => grader.Model is null).Max(grader => grader.Endpoint?.Requests) ?? 1;
        var began = TimeProvider.System.GetTimestamp();
        await Task.WhenAll(Enumerable.Range(1, atOnce).Select(Ask));
        return TimeProvider.System.GetElapsedTime(began).TotalSeconds / atOnce;
    }

    public void Dispose()
    {
        foreach (var grader in _open.Values)
            grader.Dispose();
    }
}
