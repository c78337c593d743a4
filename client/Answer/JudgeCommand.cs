using System.CommandLine;
using System.Globalization;
using SelfJudge.Answering;
using SelfJudge.Client.SharedOptions;
using SelfJudge.Client.Train;
using SelfJudge.CommandLine;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Client.Answer;

/// <summary>One verdict on two responses (section 3.1).</summary>
internal static class JudgeCommand
{
    public static Command Create()
    {
        var prompt = new Option<string>("--prompt") { Description = "The prompt that both responses answer.", Required = true };
        var a = new FreeText("--a") { Description = "The first response.", Required = true };
        var b = new FreeText("--b") { Description = "The second response.", Required = true };
        var judgeTemplate = CommonOptions.JudgeTemplate();
        var model = new ModelOptions();
        var command = new Command("judge", "Judge two responses to a prompt.") { prompt, a, b, judgeTemplate };
        var probe = new ProbeOptions();
        probe.AddTo(command);
        model.AddTo(command);
        command.SetAction(async (parse, cancellation) =>
        {
            var resolved = probe.Resolve(parse).AppliedTo(model.Resolve(parse, parse.GetValue(judgeTemplate)));
            await using var loaded = await model.Open(parse, resolved);
            try
            {
                var verdict = (await loaded.Client.Judge([new Turn(Role.User, parse.GetValue(prompt)!)], parse.GetValue(a)!,
                    parse.GetValue(b)!, cancellation)).Verdict!;
                if (verdict.Judgments.Count == 0)
                {
                    Console.WriteLine("verdict: tie, the two responses are identical");
                    return RunExecutor.Succeeded;
                }
                foreach (var (template, j) in resolved.JudgeTemplates.Zip(verdict.Judgments))
                {
                    Console.WriteLine(resolved.Weights()?.Form.Name() ?? $"template {template}");
                    if (j.GradeFirst is not null)
                    {
                        Console.WriteLine(string.Create(CultureInfo.InvariantCulture,
                            $"  grade a {j.GradeFirst:0.0000}, grade b {j.GradeSecond:0.0000}; vote {Name(j.Vote)}"));
                        continue;
                    }
                    Console.WriteLine(string.Create(CultureInfo.InvariantCulture,
                        $"  a first:  p(A) {j.Forward.A:0.000000}  p(B) {j.Forward.B:0.000000}"));
                    Console.WriteLine(string.Create(CultureInfo.InvariantCulture,
                        $"  b first:  p(A) {j.Swapped.A:0.000000}  p(B) {j.Swapped.B:0.000000}"));
                    Console.WriteLine(string.Create(CultureInfo.InvariantCulture,
                        $"  score a {j.ScoreFirst:0.000000}, score b {j.ScoreSecond:0.000000}; the orders "
                        + $"{(j.OrdersAgree ? "agree" : "disagree")}; vote {Name(j.Vote)}"));
                }
                Console.WriteLine(string.Create(CultureInfo.InvariantCulture,
                    $"votes: a {verdict.VotesFirst}, b {verdict.VotesSecond}; mean score a {verdict.ScoreFirst:0.000000}, b "
                    + $"{verdict.ScoreSecond:0.000000}"));
                if (!verdict.OrdersAgree)
                    Console.WriteLine($"the two orders disagree, so the judge has no opinion; their mean says {Name(verdict.Winner)}");
                Console.WriteLine($"verdict: {Name(verdict.Under(InconsistentPairs.Tie).Winner)}");
                return RunExecutor.Succeeded;
            }
            catch (ArgumentException e)
            {
                throw new UserError(e.Message);
            }
        });
        return command;
    }

    private static string Name(int winner) => winner switch { 1 => "a", 2 => "b", _ => "tie" };
}
